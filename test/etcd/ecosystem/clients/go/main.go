// Exercises etcd's Go client and its concurrency package against the given endpoints. Panics if anything
// differs from the documentation.
package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

func must(holds bool, what string, seen ...interface{}) {
	if !holds {
		panic(fmt.Sprint(what, seen))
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
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	keysAndTransactions(ctx, client)
	watches(ctx, client)
	leases(ctx, client)
	locks(ctx, client)
	elections(ctx, client)
}

func keysAndTransactions(ctx context.Context, client *clientv3.Client) {
	put, err := client.Put(ctx, "go/a", "1")
	ok(err)
	_, err = client.Put(ctx, "go/a", "2")
	ok(err)
	old, err := client.Get(ctx, "go/a", clientv3.WithRev(put.Header.Revision))
	ok(err)
	must(string(old.Kvs[0].Value) == "1", "the value of a revision", old)
	nested := clientv3.OpTxn(nil, []clientv3.Op{clientv3.OpGet("go/", clientv3.WithPrefix())}, nil)
	txn, err := client.Txn(ctx).
		If(clientv3.Compare(clientv3.Version("go/a"), "=", 2)).
		Then(clientv3.OpPut("go/b", "3"), nested).
		Commit()
	ok(err)
	must(txn.Succeeded && txn.Responses[1].GetResponseTxn().Responses[0].GetResponseRange().Count == 2, "a transaction", txn)
	gone, err := client.Delete(ctx, "go/", clientv3.WithPrefix(), clientv3.WithPrevKV())
	ok(err)
	must(gone.Deleted == 2 && len(gone.PrevKvs) == 2, "what was deleted", gone)
}

func watches(ctx context.Context, client *clientv3.Client) {
	first, err := client.Put(ctx, "go/watched", "0")
	ok(err)
	for i := 1; i < 100; i++ {
		_, err := client.Put(ctx, "go/watched", strconv.Itoa(i))
		ok(err)
	}
	seen := 0
	for answer := range client.Watch(ctx, "go/watched", clientv3.WithRev(first.Header.Revision), clientv3.WithPrevKV()) {
		ok(answer.Err())
		for _, event := range answer.Events {
			must(string(event.Kv.Value) == strconv.Itoa(seen), "events in order", event)
			must(seen == 0 || string(event.PrevKv.Value) == strconv.Itoa(seen-1), "the value before", event)
			seen++
		}
		if seen == 100 {
			return
		}
	}
	panic("the watch ended")
}

func leases(ctx context.Context, client *clientv3.Client) {
	lease, err := client.Grant(ctx, 5)
	ok(err)
	_, err = client.Put(ctx, "go/leased", "1", clientv3.WithLease(lease.ID))
	ok(err)
	renewals, err := client.KeepAlive(ctx, lease.ID)
	ok(err)
	must((<-renewals).TTL == 5 && (<-renewals).TTL == 5, "a renewed lease")
	_, err = client.Revoke(ctx, lease.ID)
	ok(err)
	left, err := client.Get(ctx, "go/leased")
	ok(err)
	must(left.Count == 0, "the key of a revoked lease", left)
}

// locks increments a counter from ten sessions. Without mutual exclusion, updates would be lost.
func locks(ctx context.Context, client *clientv3.Client) {
	const sessions, times = 10, 5
	var all sync.WaitGroup
	for i := 0; i < sessions; i++ {
		all.Add(1)
		go func() {
			defer all.Done()
			session, err := concurrency.NewSession(client, concurrency.WithTTL(20))
			ok(err)
			defer session.Close()
			mutex := concurrency.NewMutex(session, "go/lock")
			for n := 0; n < times; n++ {
				ok(mutex.Lock(ctx))
				got, err := client.Get(ctx, "go/counter")
				ok(err)
				count := 0
				if got.Count > 0 {
					count, _ = strconv.Atoi(string(got.Kvs[0].Value))
				}
				_, err = client.Put(ctx, "go/counter", strconv.Itoa(count+1))
				ok(err)
				ok(mutex.Unlock(ctx))
			}
		}()
	}
	all.Wait()
	got, err := client.Get(ctx, "go/counter")
	ok(err)
	must(string(got.Kvs[0].Value) == strconv.Itoa(sessions*times), "a counter under a lock", got)
	_, err = concurrency.NewSTM(client, func(stm concurrency.STM) error {
		stm.Put("go/counter", stm.Get("go/counter")+"0")
		return nil
	})
	ok(err)
}

func elections(ctx context.Context, client *clientv3.Client) {
	session, err := concurrency.NewSession(client, concurrency.WithTTL(20))
	ok(err)
	other, err := concurrency.NewSession(client, concurrency.WithTTL(20))
	ok(err)
	defer other.Close()
	first, second := concurrency.NewElection(session, "go/election"), concurrency.NewElection(other, "go/election")
	ok(first.Campaign(ctx, "first"))
	seen := second.Observe(ctx)
	must(string((<-seen).Kvs[0].Value) == "first", "the leader")
	elected := make(chan error)
	go func() { elected <- second.Campaign(ctx, "second") }()
	// Closing the leader's session ends its leadership.
	ok(session.Close())
	ok(<-elected)
	for leader := range seen {
		if string(leader.Kvs[0].Value) == "second" {
			return
		}
	}
	panic("the next leader was not seen")
}
