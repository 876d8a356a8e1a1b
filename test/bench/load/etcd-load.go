// A load generator that uses etcd's Go client: etcd-load ENDPOINT SCENARIO SIZE [CA_FILE USER PASSWORD].
// loop.ts describes the protocol.
package main

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

// Matches the SDK's default, so that both clients send keepalives at the same rate.
const sessionTTLSeconds = 10

var (
	lockName = fmt.Sprint("/bench/lock/", os.Getpid())
	sessions []*concurrency.Session
)

func keyAt(index int) string {
	return fmt.Sprintf("/bench/list/%04d", index)
}

func connect() *clientv3.Client {
	config := clientv3.Config{Endpoints: os.Args[1:2]}
	if access := os.Args[4:]; len(access) > 0 {
		config.TLS = &tls.Config{RootCAs: x509.NewCertPool()}
		config.TLS.RootCAs.AppendCertsFromPEM(must(os.ReadFile(access[0])))
		config.Username, config.Password = access[1], access[2]
	}
	return must(clientv3.New(config))
}

func newSession() *concurrency.Session {
	session := must(concurrency.NewSession(connect(), concurrency.WithTTL(sessionTTLSeconds)))
	sessions = append(sessions, session)
	return session
}

func newMutex() *concurrency.Mutex {
	return concurrency.NewMutex(newSession(), lockName)
}

// distinctLocks acquires, holds and releases a new lock each time. All workers share one session.
func distinctLocks(hold time.Duration) work {
	session := newSession()
	var count atomic.Int64
	return timed(func() {
		mutex := concurrency.NewMutex(session, fmt.Sprint(lockName, "/", count.Add(1)))
		check(mutex.Lock(ctx))
		time.Sleep(hold)
		check(mutex.Unlock(ctx))
	})
}

// handOver measures the time from one client's release of the lock until the next client acquires it.
func handOver(contenders int) work {
	acquired, release := make(chan error), make(chan bool)
	for i := 0; i < contenders; i++ {
		go func(mutex *concurrency.Mutex) {
			for {
				acquired <- mutex.Lock(ctx)
				<-release
				check(mutex.Unlock(ctx))
			}
		}(newMutex())
	}
	check(<-acquired)
	return timed(func() {
		release <- true
		check(<-acquired)
	})
}

func fanOut(client *clientv3.Client, size int) work {
	watches := make([]clientv3.WatchChan, size)
	for i := range watches {
		watches[i] = client.Watch(ctx, keyAt(0), clientv3.WithCreatedNotify())
		<-watches[i]
	}
	return func(record func()) {
		must(client.Put(ctx, keyAt(0), value))
		for _, watch := range watches {
			response := <-watch
			check(response.Err())
			record()
		}
	}
}

func scenario(name string, size int) (_ work, workers int) {
	client, key := connect(), keyAt(0)
	must(client.Get(ctx, key))
	switch name {
	case "put":
		return timed(func() { must(client.Put(ctx, key, value)) }), size
	case "get":
		return timed(func() { must(client.Get(ctx, key)) }), size
	case "txn":
		puts := make([]clientv3.Op, 10)
		for i := range puts {
			puts[i] = clientv3.OpPut(keyAt(i), value)
		}
		return timed(func() { must(client.Txn(ctx).Then(puts...).Commit()) }), size
	case "lock-free":
		mutex := newMutex()
		return timed(func() {
			check(mutex.Lock(ctx))
			check(mutex.Unlock(ctx))
		}), 1
	case "lock-keys":
		return distinctLocks(0), size
	case "lock-keys-held":
		return distinctLocks(50 * time.Millisecond), size
	case "lock":
		return handOver(size), 1
	case "fan-out":
		return fanOut(client, size), 1
	}
	panic("there is no scenario " + name)
}

func main() {
	load, workers := scenario(os.Args[2], must(strconv.Atoi(os.Args[3])))
	fmt.Println("ready")
	for {
		var count int
		var ms, pauseMs time.Duration
		if _, err := fmt.Scan(&count, &ms, &pauseMs); err != nil {
			break
		}
		result := runSlice(load, workers, count, ms*time.Millisecond, pauseMs*time.Millisecond)
		check(json.NewEncoder(os.Stdout).Encode(result))
	}
	for _, session := range sessions {
		check(session.Close())
	}
}
