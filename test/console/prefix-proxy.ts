import { once } from "node:events";
import { createServer, request as plainRequest } from "node:http";
import { request as secureRequest } from "node:https";

/** Serves the console at `target` below /quorate. `ca` signed the certificate of a target with TLS. */
export async function prefixProxy(
  target: string,
  ca?: Buffer,
): Promise<Disposable & { readonly address: string }> {
  const request = ca === undefined ? plainRequest : secureRequest;
  const proxy = createServer((incoming, response) => {
    const [, rest] = /^\/quorate\/?(.*)$/.exec(incoming.url ?? "") ?? [];
    if (rest === undefined) return void response.writeHead(404).end();
    const { method, headers } = incoming;
    const options = { method, headers, agent: false, servername: "", ...(ca && { ca }) };
    const outgoing = request(`${target}${rest}`, options, (upstream) =>
      upstream.pipe(response.writeHead(upstream.statusCode ?? 502, upstream.headers)),
    );
    incoming.pipe(outgoing.on("error", () => response.destroy()));
  }).listen(0, "127.0.0.1");
  await once(proxy, "listening");
  return {
    address: `http://127.0.0.1:${Object(proxy.address()).port}/quorate`,
    [Symbol.dispose]: () => proxy.close().closeAllConnections(),
  };
}
