package main

import (
	"fmt"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

// The SDK's contenders use the same names.
const (
	mutexName    = "/driver/mutex"
	electionName = "/driver/election"
)

// An ownership is a lock or leadership for which Lock or Campaign has returned.
type ownership struct {
	name, key string
	token     int64
}

// acquired records an acquisition. It returns nil if the entry is gone: this client does not notice a lease
// that expires while it waits.
func (w *worker) acquired(name, key string, invokedAt int64) *ownership {
	completedAt := now()
	ctx, cancel := timeout(requestTimeout)
	defer cancel()
	found, err := w.client.Get(ctx, key)
	if err != nil || len(found.Kvs) == 0 {
		return nil
	}
	token := found.Kvs[0].CreateRevision
	record("lock", invokedAt, completedAt, fields{"f": "acquire", "key": name, "token": token})
	return &ownership{name, key, token}
}

func (o *ownership) exists() clientv3.Cmp {
	return clientv3.Compare(clientv3.CreateRevision(o.key), "=", o.token)
}

// write makes a fenced write, after a pause in which a rival could wrongly be granted the lock.
func (w *worker) write(o *ownership, fence clientv3.Cmp) bool {
	w.pause(150)
	ctx, cancel := timeout(requestTimeout)
	defer cancel()
	invokedAt := now()
	response, err := w.client.Txn(ctx).If(fence).Then(clientv3.OpPut("/driver/data", o.key)).Commit()
	if err != nil || !response.Succeeded {
		return false
	}
	record("lock", invokedAt, now(), fields{"f": "write", "key": o.name, "token": o.token, "accepted": true})
	return true
}

func (o *ownership) release(call func() error) {
	invokedAt := now()
	if call() == nil {
		record("lock", invokedAt, now(), fields{"f": "release", "key": o.name, "token": o.token})
	}
}

func mutexRound(w *worker) {
	session := w.newSession()
	if session == nil {
		return
	}
	defer session.Close()
	if w.round%3 == 2 {
		useLocker(w, session)
		return
	}
	ctx, cancel := timeout(2 * requestTimeout)
	defer cancel()
	mutex, invokedAt := concurrency.NewMutex(session, mutexName), now()
	if mutex.Lock(ctx) != nil {
		return
	}
	held := w.acquired(mutexName, mutex.Key(), invokedAt)
	if held == nil || !w.write(held, mutex.IsOwner()) {
		return
	}
	if mutex.Header().Revision < held.token {
		violation("mutex: acquired at revision %d with token %d", mutex.Header().Revision, held.token)
	}
	held.release(func() error { return mutex.Unlock(ctx) })
	w.write(held, held.exists())
	covered("mutex")
}

func useLocker(w *worker, session *concurrency.Session) {
	// A Locker reports a failed request by panicking.
	defer func() { recover() }()
	locker, invokedAt := concurrency.NewLocker(session, mutexName), now()
	locker.Lock()
	defer locker.Unlock()
	held := w.acquired(mutexName, fmt.Sprintf("%s/%x", mutexName, session.Lease()), invokedAt)
	if held != nil && w.write(held, held.exists()) {
		covered("locker")
	}
}

func electionRound(w *worker) {
	session := w.newSession()
	if session == nil {
		return
	}
	defer session.Close()
	ctx, cancel := timeout(2 * requestTimeout)
	defer cancel()
	election, invokedAt := concurrency.NewElection(session, electionName), now()
	if election.Campaign(ctx, "elected") != nil {
		return
	}
	held, feature := w.acquired(electionName, election.Key(), invokedAt), "election"
	if held == nil {
		return
	}
	if w.round%2 == 1 {
		next := w.newSession()
		if next == nil {
			return
		}
		defer next.Close()
		session.Orphan()
		<-session.Done()
		election, feature = concurrency.ResumeElection(next, electionName+"/", election.Key(), election.Rev()), "resumed election"
	}
	if election.Proclaim(ctx, "proclaimed") != nil {
		return
	}
	if feature == "resumed election" {
		session.Client().Revoke(ctx, session.Lease())
	}
	leader, err := election.Leader(ctx)
	observed, isObserved := <-election.Observe(ctx)
	// If the write is accepted, this client was the leader during both reads.
	if !w.write(held, held.exists()) || err != nil || !isObserved {
		return
	}
	for _, seen := range append(leader.Kvs, observed.Kvs...) {
		if string(seen.Key) != held.key || seen.ModRevision != election.Header().Revision {
			violation("election: %s is reported while %s leads", seen, held.key)
		}
	}
	held.release(func() error { return election.Resign(ctx) })
	covered(feature)
}
