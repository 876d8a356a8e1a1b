import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Scanner;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.apache.zookeeper.AsyncCallback.StringCallback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * The load on ZooKeeper, by its own asynchronous client: {@code java ZooKeeperLoad ENDPOINT SCENARIO SIZE}. loop.ts
 * describes the protocol. The scenario {@code prepare} writes SIZE keys for the others, and prints nothing; {@code
 * failover} writes until it is killed, and prints the times, in milliseconds, of acknowledgements with a gap between them.
 */
public final class ZooKeeperLoad {
  /** One operation of a worker. Passes on the result code of the answer. */
  private interface Operation {
    void begin(int worker, IntConsumer answered);
  }

  private static final String DIRECTORY = "/bench/list";
  private static final String KEY = key(0);
  private static final String LOCK = "/bench/lock";
  private static final String FAILOVER = "/failover";
  private static final int GAP_MS = 5;
  private static final int TOLD_EVERY_MS = 50;
  private static final byte[] VALUE = new byte[256];
  private static final int SESSION_TIMEOUT_MS = 30_000;

  private static final List<ZooKeeper> connected = new ArrayList<>();
  private static final List<Long> micros = new ArrayList<>();
  private static long lastWrite = System.currentTimeMillis();
  private static long told;

  private final String endpoint;
  private final int size;
  /** Releases the lock and queues its holder again. */
  private volatile Runnable release;
  private volatile Runnable acquired;

  private ZooKeeperLoad(String endpoint, int size) {
    this.endpoint = endpoint;
    this.size = size;
  }

  public static void main(String[] args) throws Exception {
    Arrays.fill(VALUE, (byte) 'v');
    ZooKeeperLoad load = new ZooKeeperLoad(args[0], args.length > 2 ? Integer.parseInt(args[2]) : 0);
    if (args[1].equals("prepare")) {
      prepare(load.connect(1).get(0), load.size);
    } else if (args[1].equals("failover")) {
      load.writeForEver();
    } else {
      Operation operation = load.operation(args[1]);
      int workers = args[1].equals("lock") ? 1 : load.size;
      System.out.println("ready");
      for (Scanner input = new Scanner(System.in); input.hasNextInt(); ) {
        load.run(operation, workers, input.nextInt(), input.nextLong(), input.nextLong());
      }
    }
    // Each close takes 100 ms. Sessions that were left would expire during a later case.
    List<Thread> closers = new ArrayList<>();
    for (ZooKeeper client : connected) closers.add(new Thread(() -> close(client)));
    for (Thread closer : closers) closer.start();
    for (Thread closer : closers) closer.join();
    Runtime.getRuntime().halt(0);
  }

  private Operation operation(String scenario) throws Exception {
    ZooKeeper client = connect(1).get(0);
    switch (scenario) {
      case "put":
        return (worker, answered) -> set(client, KEY, -1, answered);
      case "get":
        return (worker, answered) -> get(client, answered);
      case "lock-free":
        return (worker, answered) -> acquire(client, own -> client.delete(own, -1, (code, path, context) -> answered.accept(code), null));
      case "lock-keys":
        return distinctLocks(client, 0);
      case "lock-keys-held":
        return distinctLocks(client, 50);
      case "list":
        return (worker, answered) -> client.getChildren(DIRECTORY, false, (code, path, context, names) -> {
          List<Op> reads = new ArrayList<>();
          for (String name : names) reads.add(Op.getData(DIRECTORY + "/" + name));
          client.multi(reads, (readCode, readPath, readContext, results) -> answered.accept(readCode), null);
        }, null);
      case "txn":
        List<Op> writes = new ArrayList<>();
        for (int i = 0; i < 10; i++) writes.add(Op.setData(key(i), VALUE, -1));
        return (worker, answered) ->
            client.multi(writes, (code, path, context, results) -> answered.accept(code), null);
      case "lock":
        return lock();
      default:
        throw new IllegalArgumentException("there is no scenario " + scenario);
    }
  }

  /** With {@code sync}, the answer includes everything committed before the request: a session's calls keep their order. */
  private static void get(ZooKeeper client, IntConsumer answered) {
    client.sync(KEY, (code, path, context) -> {}, null);
    client.getData(KEY, false, (code, path, context, data, stat) -> answered.accept(code), null);
  }

  /** Sessions that take turns owning one lock: measured from the start of one's release to the next one's acquisition. */
  private Operation lock() throws Exception {
    CountDownLatch held = new CountDownLatch(1);
    acquired = held::countDown;
    for (ZooKeeper client : connect(size)) contend(client);
    held.await();
    return (worker, answered) -> {
      acquired = () -> {
        acquired = () -> {};
        answered.accept(KeeperException.Code.OK.intValue());
      };
      release.run();
    };
  }

  /** Acquires, holds and releases a new lock each time. Its parent is created and deleted with the lock's node. */
  private static Operation distinctLocks(ZooKeeper client, int holdMs) {
    AtomicLong count = new AtomicLong(System.nanoTime());
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    return (worker, answered) -> {
      String lock = LOCK + "-" + count.incrementAndGet();
      List<Op> enter = List.of(
          Op.create(lock, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT),
          Op.create(lock + "/", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL));
      client.multi(enter, (code, path, context, results) -> {
        if (code != KeeperException.Code.OK.intValue()) {
          answered.accept(code);
          return;
        }
        String own = ((OpResult.CreateResult) results.get(1)).getPath();
        List<Op> leave = List.of(Op.delete(own, -1), Op.delete(lock, -1));
        Runnable release = () -> client.multi(leave, (left, leftPath, leftContext, leftResults) -> answered.accept(left), null);
        awaitOwnership(client, lock, own, holdMs == 0 ? release : () -> timer.schedule(release, holdMs, TimeUnit.MILLISECONDS));
      }, null);
    };
  }

  private void contend(ZooKeeper client) {
    acquire(client, own -> {
      release = () -> client.delete(own, -1, (code, path, context) -> contend(client), null);
      acquired.run();
    });
  }

  private static void acquire(ZooKeeper client, Consumer<String> owned) {
    StringCallback entered = (code, path, context, own) -> awaitOwnership(client, LOCK, own, () -> owned.accept(own));
    client.create(LOCK + "/", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL, entered, null);
  }

  /** ZooKeeper's lock recipe: the lowest node owns the lock, and each of the others waits for its predecessor to go. */
  private static void awaitOwnership(ZooKeeper client, String lock, String own, Runnable owned) {
    client.getChildren(lock, false, (code, path, context, names) -> {
      Optional<String> before =
          names.stream().map(name -> lock + "/" + name).filter(name -> name.compareTo(own) < 0).max(String::compareTo);
      if (before.isEmpty()) {
        owned.run();
        return;
      }
      Watcher gone = event -> {
        if (event.getType() == Watcher.Event.EventType.NodeDeleted) awaitOwnership(client, lock, own, owned);
      };
      client.exists(before.get(), gone, (existsCode, existsPath, existsContext, stat) -> {
        if (stat == null) awaitOwnership(client, lock, own, owned);
      }, null);
    }, null);
  }

  /** One write after another on each session, whatever happens. */
  private void writeForEver() throws Exception {
    List<ZooKeeper> clients = connect(size);
    try {
      create(clients.get(0), FAILOVER);
    } catch (KeeperException.NodeExistsException again) {
      // Left by an earlier failover.
    }
    for (ZooKeeper client : clients) write(client);
    Thread.currentThread().join();
  }

  private static void write(ZooKeeper client) {
    set(client, FAILOVER, -1, code -> {
      if (code == KeeperException.Code.OK.intValue()) acknowledged();
      write(client);
    });
  }

  /** Reports gaps and, every now and then, that there are none. */
  private static synchronized void acknowledged() {
    long now = System.currentTimeMillis();
    if (now - lastWrite >= GAP_MS || now - told >= TOLD_EVERY_MS) {
      System.out.println(lastWrite + " " + now);
      told = now;
    }
    lastWrite = now;
  }

  private static void set(ZooKeeper client, String key, int version, IntConsumer answered) {
    client.setData(key, VALUE, version, (code, path, context, stat) -> answered.accept(code), null);
  }

  private static void prepare(ZooKeeper client, int keys) throws Exception {
    for (String path : List.of("/bench", DIRECTORY, LOCK)) create(client, path);
    for (int i = 0; i < keys; i++) create(client, key(i));
  }

  private static void create(ZooKeeper client, String path) throws Exception {
    client.create(path, VALUE, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
  }

  private static String key(int index) {
    return String.format("%s/%04d", DIRECTORY, index);
  }

  private List<ZooKeeper> connect(int sessions) throws Exception {
    CountDownLatch missing = new CountDownLatch(sessions);
    Watcher watcher = event -> {
      if (event.getState() == Watcher.Event.KeeperState.SyncConnected) missing.countDown();
    };
    List<ZooKeeper> clients = new ArrayList<>();
    for (int i = 0; i < sessions; i++) clients.add(new ZooKeeper(endpoint, SESSION_TIMEOUT_MS, watcher));
    missing.await();
    connected.addAll(clients);
    return clients;
  }

  private static void close(ZooKeeper client) {
    try {
      client.close();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void run(Operation operation, int workers, int count, long ms, long pauseMs) throws Exception {
    CountDownLatch working = new CountDownLatch(workers);
    micros.clear();
    long start = System.nanoTime();
    BooleanSupplier continues = () -> {
      LockSupport.parkNanos(pauseMs * 1_000_000);
      return recorded() < count && System.nanoTime() - start < ms * 1_000_000;
    };
    for (int worker = 0; worker < workers; worker++) work(operation, worker, continues, working);
    working.await();
    System.out.println("{\"elapsedMicros\":" + (System.nanoTime() - start) / 1_000 + ",\"micros\":" + micros + "}");
  }

  /** Runs one operation after another until the slice is over. */
  private void work(Operation operation, int worker, BooleanSupplier continues, CountDownLatch working) {
    if (!continues.getAsBoolean()) {
      working.countDown();
      return;
    }
    long began = System.nanoTime();
    operation.begin(worker, code -> {
      if (code != KeeperException.Code.OK.intValue()) {
        System.err.println(KeeperException.Code.get(code));
        Runtime.getRuntime().halt(1);
      }
      record(began);
      work(operation, worker, continues, working);
    });
  }

  private static synchronized int recorded() {
    return micros.size();
  }

  private static synchronized void record(long began) {
    micros.add((System.nanoTime() - began) / 1_000);
  }
}
