"""A worker that shares a service, a lock and an election with the workers in other languages.

It uses etcd's JSON gateway and the standard library only.
Usage: python3 worker.py [URL]
"""

import base64
import json
import sys
import threading
import urllib.request

URL = sys.argv[1] if len(sys.argv) > 1 else "http://127.0.0.1:7403"
TTL_SECONDS = 30

opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def call(method, timeout=30, **request):
    with opener.open(f"{URL}/v3/{method}", json.dumps(request).encode(), timeout) as response:
        return json.load(response)


def encode(text):
    return base64.b64encode(text.encode()).decode()


def decode(field):
    return base64.b64decode(field).decode()


def keep_alive(lease, stopped):
    while not stopped.wait(TTL_SECONDS / 3):
        try:
            call("lease/keepalive", timeout=TTL_SECONDS / 3, ID=lease)
        except OSError as error:
            print(f"keepalive failed: {error}", file=sys.stderr)


def put_fenced(entry, token, key, value):
    """Writes a key only while the queue entry that was created at revision `token` exists."""
    held = {"key": entry, "target": "CREATE", "result": "EQUAL", "create_revision": token}
    put = {"request_put": {"key": encode(key), "value": encode(value)}}
    if not call("kv/txn", compare=[held], success=[put]).get("succeeded"):
        raise RuntimeError("the lock was lost")


def discover(lease):
    """Discovery: the registration lasts as long as the lease."""
    own = json.dumps({"address": "127.0.0.1:9003", "weight": 1})
    call("kv/put", key=encode("/services/workers/python"), value=encode(own), lease=lease)
    # "0" is the character after "/", so this range is everything below the directory.
    for kv in call("kv/range", key=encode("/services/workers/"), range_end=encode("/services/workers0"))["kvs"]:
        instance = json.loads(decode(kv["value"]))
        if instance.get("status", "up") == "up":
            print(f"found {decode(kv['key']).rsplit('/', 1)[1]} at {instance['address']}")


def count(lease):
    """A fenced lock: the cluster rejects the write if the lock was lost."""
    entry = call("lock/lock", timeout=None, name=encode("/locks/counter"), lease=lease)["key"]
    own = call("kv/range", key=entry).get("kvs")
    if not own:
        raise RuntimeError("the lock was lost")
    token = own[0]["create_revision"]
    counter = call("kv/range", key=encode("/counter")).get("kvs")
    value = int(decode(counter[0]["value"])) + 1 if counter else 1
    put_fenced(entry, token, "/counter", str(value))
    print(f"counted {value} with token {token}")
    call("lock/unlock", key=entry)


def lead(lease):
    """An election: a lock whose value is the name of the leader."""
    name = encode("/elections/scheduler")
    leader = call("election/campaign", timeout=None, name=name, lease=lease, value=encode("python"))["leader"]
    put_fenced(leader["key"], leader["rev"], "/schedule", "made by python")
    print(f"led with token {leader['rev']}")
    call("election/resign", leader=leader)


def main():
    lease = call("lease/grant", TTL=TTL_SECONDS)["ID"]
    stopped = threading.Event()
    threading.Thread(target=keep_alive, args=(lease, stopped), daemon=True).start()
    try:
        discover(lease)
        for _ in range(5):
            count(lease)
        lead(lease)
    finally:
        # Revoking the lease removes the registration and releases any lock.
        stopped.set()
        call("lease/revoke", ID=lease)


if __name__ == "__main__":
    main()
