package main

import (
	"context"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
	pb "go.etcd.io/etcd/etcdserver/etcdserverpb"
)

const sessionTTL = 5

// newSession opens a session whose lease ID is generated, small, large or negative. It returns nil on failure.
func (w *worker) newSession() *concurrency.Session {
	ctx, cancel := timeout(requestTimeout)
	defer cancel()
	id := []int64{0, 1 + w.random.Int63n(1<<32), w.random.Int63(), -w.random.Int63()}[w.random.Intn(4)]
	if id != 0 {
		request := &pb.LeaseGrantRequest{ID: id, TTL: sessionTTL}
		if _, err := pb.NewLeaseClient(w.client.ActiveConnection()).LeaseGrant(ctx, request); err != nil {
			return nil
		}
	}
	session, _ := concurrency.NewSession(w.client,
		concurrency.WithTTL(sessionTTL), concurrency.WithLease(clientv3.LeaseID(id)), concurrency.WithContext(context.Background()))
	return session
}

// leaseRound reads a lease right after each change. Successive calls go to different nodes.
func leaseRound(w *worker) {
	ctx, cancel := timeout(requestTimeout)
	defer cancel()
	lease, err := w.client.Grant(ctx, 600)
	if err != nil {
		return
	}
	if state, err := w.client.TimeToLive(ctx, lease.ID); err == nil && state.TTL <= 0 {
		violation("lease: a new lease is reported as expired")
	}
	if _, err := w.client.Revoke(ctx, lease.ID); err != nil {
		return
	}
	if state, err := w.client.TimeToLive(ctx, lease.ID); err == nil && state.TTL != -1 {
		violation("lease: a revoked lease is reported as existing")
	}
	covered("lease")
}
