// Acquires a lock with etcd's concurrency package, then switches to the endpoints read from stdin. Panics if
// it loses the lease or the lock, or if the next fencing token is not higher.
package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

const ttlSeconds = 30
const lockKey = "/rehearsal/lock"

func must(holds bool, otherwise string) {
	if !holds {
		panic(otherwise)
	}
}

func ok(err error) {
	if err != nil {
		panic(err)
	}
}

func main() {
	client, err := clientv3.New(clientv3.Config{Endpoints: strings.Split(os.Args[1], ","), DialTimeout: 30 * time.Second})
	ok(err)
	defer client.Close()
	ctx := context.Background()
	session, err := concurrency.NewSession(client, concurrency.WithTTL(ttlSeconds))
	ok(err)
	lock := concurrency.NewMutex(session, lockKey)
	ok(lock.Lock(ctx))
	token := tokenOf(ctx, client, lock)
	fmt.Println("holding")

	var endpoints string
	_, err = fmt.Scanln(&endpoints)
	ok(err)
	client.SetEndpoints(strings.Split(endpoints, ",")...)
	// Longer than the TTL, so the lease survives only if its keepalives reach the new cluster.
	select {
	case <-session.Done():
		panic("the session has ended")
	case <-time.After((ttlSeconds + 10) * time.Second):
	}
	owned, err := client.Txn(ctx).If(lock.IsOwner()).Commit()
	ok(err)
	must(owned.Succeeded, "the lock is lost")
	must(tokenOf(ctx, client, lock) == token, "the fencing token has changed")

	other, err := concurrency.NewSession(client)
	ok(err)
	defer other.Close()
	next := concurrency.NewMutex(other, lockKey)
	brief, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	must(next.Lock(brief) != nil, "a second client got the lock")
	ok(lock.Unlock(ctx))
	ok(next.Lock(ctx))
	must(tokenOf(ctx, client, next) > token, "the next fencing token is not higher")
	ok(session.Close())
}

func tokenOf(ctx context.Context, client *clientv3.Client, lock *concurrency.Mutex) int64 {
	entry, err := client.Get(ctx, lock.Key())
	ok(err)
	must(len(entry.Kvs) == 1, "the key of the lock is missing")
	return entry.Kvs[0].CreateRevision
}
