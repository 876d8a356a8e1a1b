"""Counts under the locks of docs/examples/locks.py until /stop exists. Prints a line for each increment."""

import sys
import time

from locks import Client, kv

client = Client(sys.argv[1:], ttl=30)


def get(path):
    return int(client.call("KVService/Get", kv.GetRequest(path=path), kv.GetResponse).entry.value or 0)


while not get("/stop"):
    for name, kind in ("mutex", "mutex"), ("rw", "write"):
        with client.lock(f"/locks/{name}", kind) as fence:
            count = get(f"/counts/{name}") + 1
            time.sleep(0.01)
            client.write("Put", kv.PutRequest(path=f"/counts/{name}", value=str(count).encode(), fence=fence))
            print(name, flush=True)
    with client.lock("/locks/rw", "read") as fence:
        count = get("/counts/rw")
        time.sleep(0.01)
        assert get("/counts/rw") == count, "a writer wrote beside a reader"
        client.write("Put", kv.PutRequest(path="/seen", fence=fence))
