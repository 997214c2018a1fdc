// Reads {modules, document, answers: [{route, method, status, body}]} and prints, one a line, where the document breaks the OpenAPI
// specification and where an answer breaks the document.
const input = JSON.parse(require("fs").readFileSync(0, "utf8"));
const load = require("module").createRequire(`${input.modules}/`);

async function main() {
  const { Validator } = await import(load.resolve("@seriousme/openapi-schema-validator"));
  const verdict = await new Validator().validate(structuredClone(input.document));
  if (!verdict.valid) console.log(JSON.stringify(verdict.errors));
  const ajv = new (load("ajv"))({ strict: false });
  for (const { route, method, status, body } of input.answers) {
    const responses = input.document.paths[route][method].responses;
    const [{ schema }] = Object.values((responses[status] ?? responses.default).content);
    if (!ajv.validate({ ...schema, components: input.document.components }, body)) console.log(method, route, ajv.errorsText());
  }
}

main();
