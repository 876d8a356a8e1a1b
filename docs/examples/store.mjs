// The store of docs/tutorial.md. It stands for a database or any other service outside Quorate, and keeps one
// text in memory. GET reads it, and PUT replaces it.
//
//   node store.mjs
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

let schedule = "";
let highestToken = 0;

const server = createServer(async (request, response) => {
  const body = await text(request);
  // A client that has been paused would otherwise reuse a connection that has timed out.
  response.setHeader("connection", "close");

  const token = Number(request.headers["fencing-token"] ?? highestToken);
  if (token < highestToken) {
    console.log(`rejected token ${token}`);
    return response.writeHead(409).end(`token ${token} is older than token ${highestToken}`);
  }
  highestToken = token;

  if (request.method === "PUT") {
    schedule = body;
    console.log(`stored: ${schedule}`);
  }
  return response.end(schedule);
});
server.listen(Number(process.env.STORE_PORT ?? 7490), "127.0.0.1", () => console.log("the store is ready"));
