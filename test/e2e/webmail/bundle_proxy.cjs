// An HTTPS proxy before a node that takes the webmail's files from a folder, so that a change of web/ can be tried without
// building the program. All else, and the policies of those files, come from the node.
// Arguments: that folder, a folder with cert.pem and key.pem, and the node's address and port. It prints its own port.
"use strict";

const fs = require("node:fs");
const https = require("node:https");
const path = require("node:path");
const tls = require("node:tls");

const [folder, certificates, host, port] = process.argv.slice(2);
const node = { host, port: Number(port), rejectUnauthorized: false, servername: "localhost" };
const TYPES = { ".js": "text/javascript", ".css": "text/css", ".json": "application/json", ".html": "text/html",
                ".svg": "image/svg+xml", ".png": "image/png", ".txt": "text/plain" };

function serve(request, response) {
  const name = /^\/mail\/([\w./-]*)(\?|$)/.exec(request.url)?.[1];
  const file = name === undefined ? undefined : path.join(folder, name || "index.html");
  const isLocal = file !== undefined && fs.existsSync(file);
  const options = isLocal ? { path: ["frame.html", "pdf.html"].includes(name) ? request.url : "/mail/" }
                          : { path: request.url, method: request.method, headers: request.headers };
  const onward = https.request({ ...node, ...options }, (answer) => {
    if (isLocal) {
      answer.resume();
      const policy = answer.headers["content-security-policy"] ?? "";
      response.writeHead(200, { "Content-Type": TYPES[path.extname(file)], "Content-Security-Policy": policy,
                                "Cache-Control": answer.headers["cache-control"] });
      return response.end(fs.readFileSync(file));
    }
    response.writeHead(answer.statusCode, answer.headers).flushHeaders();
    answer.on("error", () => response.destroy()).pipe(response);
  });
  onward.on("error", () => response.destroy());
  response.on("close", () => onward.destroy());
  request.pipe(onward);
}

function upgrade(request, client) {
  const onward = tls.connect(node);
  const fields = Object.entries(request.headers).map(([name, value]) => `${name}: ${value}\r\n`);
  onward.write(`GET ${request.url} HTTP/1.1\r\n${fields.join("")}\r\n`);
  onward.on("error", () => client.destroy()).pipe(client).on("error", () => onward.destroy()).pipe(onward);
}

const read = (name) => fs.readFileSync(path.join(certificates, name));
const server = https.createServer({ cert: read("cert.pem"), key: read("key.pem") }, serve).on("upgrade", upgrade);
server.listen(0, host, () => console.log(server.address().port));
