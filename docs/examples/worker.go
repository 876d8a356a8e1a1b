// A worker that shares a service, a lock and an election with the workers in other languages.
// Usage: go run worker.go [ETCD_ENDPOINTS]
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"os"
	"path"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

func main() {
	endpoints := "127.0.0.1:7403"
	if len(os.Args) > 1 {
		endpoints = os.Args[1]
	}
	if err := run(context.Background(), strings.Split(endpoints, ",")); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, endpoints []string) error {
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints})
	if err != nil {
		return err
	}
	defer client.Close()
	// clientv3 waits indefinitely for an unreachable cluster unless the call has a deadline.
	connecting, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	lease, err := client.Grant(connecting, 30)
	if err != nil {
		return err
	}
	// The session renews the lease, and revokes it when it is closed.
	session, err := concurrency.NewSession(client, concurrency.WithLease(lease.ID))
	if err != nil {
		return err
	}
	defer session.Close()

	if err := discover(ctx, session); err != nil {
		return err
	}
	for round := 0; round < 5; round++ {
		if err := count(ctx, session); err != nil {
			return err
		}
	}
	return lead(ctx, session)
}

// Discovery: the registration lasts as long as the lease.
func discover(ctx context.Context, session *concurrency.Session) error {
	client := session.Client()
	own := `{"address":"127.0.0.1:9002","weight":1}`
	if _, err := client.Put(ctx, "/services/workers/go", own, clientv3.WithLease(session.Lease())); err != nil {
		return err
	}
	workers, err := client.Get(ctx, "/services/workers/", clientv3.WithPrefix())
	if err != nil {
		return err
	}
	for _, kv := range workers.Kvs {
		instance := struct{ Address, Status string }{Status: "up"}
		if json.Unmarshal(kv.Value, &instance) == nil && instance.Status == "up" {
			fmt.Printf("found %s at %s\n", path.Base(string(kv.Key)), instance.Address)
		}
	}
	return nil
}

// A fenced lock: the cluster rejects the write if the lock was lost.
func count(ctx context.Context, session *concurrency.Session) error {
	client := session.Client()
	mutex := concurrency.NewMutex(session, "/locks/counter")
	if err := mutex.Lock(ctx); err != nil {
		return err
	}
	defer mutex.Unlock(ctx)
	read, err := client.Txn(ctx).If(mutex.IsOwner()).Then(clientv3.OpGet(mutex.Key()), clientv3.OpGet("/counter")).Commit()
	if err != nil {
		return err
	}
	if !read.Succeeded {
		return errLost
	}
	token := read.Responses[0].GetResponseRange().Kvs[0].CreateRevision
	value := 0
	for _, kv := range read.Responses[1].GetResponseRange().Kvs {
		if value, err = strconv.Atoi(string(kv.Value)); err != nil {
			return err
		}
	}
	if err := putFenced(ctx, client, mutex.Key(), token, "/counter", strconv.Itoa(value+1)); err != nil {
		return err
	}
	fmt.Printf("counted %d with token %d\n", value+1, token)
	return nil
}

// An election: a lock whose value is the name of the leader.
func lead(ctx context.Context, session *concurrency.Session) error {
	election := concurrency.NewElection(session, "/elections/scheduler")
	if err := election.Campaign(ctx, "go"); err != nil {
		return err
	}
	if err := putFenced(ctx, session.Client(), election.Key(), election.Rev(), "/schedule", "made by go"); err != nil {
		return err
	}
	fmt.Printf("led with token %d\n", election.Rev())
	return election.Resign(ctx)
}

var errLost = errors.New("the lock was lost")

// putFenced writes a key only while the queue entry that was created at revision token exists.
func putFenced(ctx context.Context, client *clientv3.Client, entry string, token int64, key, value string) error {
	held := clientv3.Compare(clientv3.CreateRevision(entry), "=", token)
	response, err := client.Txn(ctx).If(held).Then(clientv3.OpPut(key, value)).Commit()
	if err == nil && !response.Succeeded {
		return errLost
	}
	return err
}
