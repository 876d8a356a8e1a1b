"""Mutexes and read-write locks over Quorate's own API, as proto/quorate/README.md specifies. Use a client from one thread."""
import contextlib, grpc, itertools, queue, threading, time
from quorate.v1 import kv_pb2 as kv, lease_pb2 as lease, session_pb2 as session, types_pb2 as types, watch_pb2 as watch
TEMPORARY = {None, "NO_QUORUM", "UNAVAILABLE", "OVERLOADED", "SESSION_FULL", "OUTCOME_UNKNOWN", "DEADLINE_EXCEEDED"}

def ends_wait(reply):
    if reply.HasField("ended"): return types.ErrorCode.Name(reply.ended.error.code).removeprefix("ERROR_CODE_") not in TEMPORARY
    return reply.HasField("acquired") or (reply.HasField("initial") and not reply.initial.entries)

class Client:
    def __init__(self, endpoints, ttl=15):
        self.channels = [grpc.insecure_channel(endpoint) for endpoint in endpoints]
        self.expiry, self.interval, self.sequences = time.monotonic() + ttl, ttl / 5, itertools.count(1)
        hello = session.SessionRequest(hello={"ttl_ms": ttl * 1000})
        self.id = self.call("SessionService/Connect", hello, session.SessionReply, until=lambda _: True).welcome.session_id
        threading.Thread(target=self.keep_alive, daemon=True).start()

    def call(self, method, request, reply_type, until=None):
        """Tries the nodes in turn until the session is lost. For a stream, returns the first reply that `until` accepts."""
        codec = f"/quorate.v1.{method}", type(request).SerializeToString, reply_type.FromString
        while time.monotonic() < self.expiry:
            channels, requests = self.channels, queue.SimpleQueue()
            try:
                if until is None: return channels[0].unary_unary(*codec)(request, self.interval)
                replies = channels[0].stream_stream(*codec)(itertools.chain([request], iter(requests.get, None)), self.interval)
                for reply in filter(until, replies): return reply
            except grpc.RpcError as error:
                if dict(error.trailing_metadata() or ()).get("quorate-error") not in TEMPORARY: raise
            finally: requests.put(None)  # closes our side of the stream
            self.channels = channels[1:] + channels[:1]
            time.sleep(0.1)
        raise RuntimeError("the session is lost")

    def keep_alive(self):
        while (sent := time.monotonic()) < self.expiry:
            renewed = self.call("LeaseService/KeepAlive", lease.KeepAliveRequest(lease_ids=[self.id]), lease.KeepAliveResponse)
            if time.monotonic() < self.expiry: self.expiry = sent + renewed.ttls_ms[0] / 1000
            time.sleep(self.interval)

    def write(self, method, request):
        sequence = next(self.sequences)
        request.exactly_once.CopyFrom(types.ExactlyOnce(session_id=self.id, sequence=sequence, lowest_pending=sequence))
        return self.call(f"KVService/{method}", request, getattr(kv, f"{method}Response"))

    @contextlib.contextmanager
    def lock(self, key, kind="mutex"):
        """Holds a "mutex", "read" or "write" lock, and yields its fence."""
        path, lock = key if kind == "mutex" else f"{key}/{kind}", {"kind": f"LOCK_KIND_{kind.upper()}"}
        entry = self.write("Put", kv.PutRequest(path=path, sequential=True, lease_id=self.id, lock=lock))
        fence = {"key": path, "token": entry.revision}
        try:
            if not entry.HasField("holds_lock"): raise RuntimeError("locks need feature level 17")
            wait = watch.WatchRequest(create={"path": entry.path, "notify_acquired": True, "lock": lock, "initial": True})
            if not entry.holds_lock and not self.call("WatchService/Watch", wait, watch.WatchReply, ends_wait).HasField("acquired"):
                raise RuntimeError(f"{entry.path} is gone, or cannot be watched")
            if time.monotonic() >= self.expiry: raise RuntimeError("the session is lost")
            yield fence | {"shared": kind == "read"}
        finally: self.write("Delete", kv.DeleteRequest(path=entry.path, recursive=True, fence=fence | {"shared": True}))
