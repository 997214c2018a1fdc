// npm's ws as a client: URL OPTIONS. Each line of input is one of its calls, and each line of output one of its events.
const readline = require("node:readline");
const WebSocket = require("ws");

const tell = (event) => console.log(JSON.stringify(event));
const socket = new WebSocket(process.argv[2], "jmap", { rejectUnauthorized: false, ...JSON.parse(process.argv[3]) });
socket.on("open", () => tell({ open: socket.protocol }));
socket.on("message", (data, isBinary) => tell(isBinary ? { binary: data.length } : { message: JSON.parse(data) }));
socket.on("pong", (data) => tell({ pong: String(data) }));
socket.on("close", (code) => tell({ close: code }));
socket.on("error", (error) => tell({ error: error.message }));
socket.on("unexpected-response", (_, response) => tell({ status: response.statusCode }));

readline
  .createInterface({ input: process.stdin })
  .on("line", (line) => {
    const [method, ...values] = JSON.parse(line);
    socket[method](...values);
  })
  .on("close", () => process.exit());
