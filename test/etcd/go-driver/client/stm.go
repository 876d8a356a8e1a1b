package main

import (
	"fmt"
	"strconv"

	"go.etcd.io/etcd/clientv3/concurrency"
)

// Each counter is used for this long, which keeps the checker's search small.
const counterMicroseconds = 5_000_000

// stmRound increments or reads a counter, at each isolation level in turn.
func stmRound(w *worker) {
	ctx, cancel := timeout(requestTimeout)
	defer cancel()
	invokedAt := now()
	key := fmt.Sprintf("/driver/counters/%d", invokedAt/counterMicroseconds)
	value := 0
	read := func(stm concurrency.STM) error {
		value, _ = strconv.Atoi(stm.Get(key))
		return nil
	}
	increment := func(stm concurrency.STM) error {
		read(stm)
		if stm.Rev(key) == 0 {
			stm.Put(key+"/new", "")
		} else {
			stm.Del(key + "/new")
		}
		stm.Put(key, strconv.Itoa(value+1))
		return nil
	}
	var err error
	level := []string{"snapshot", "serializable", "repeatable", "committed"}[w.round%4]
	switch level {
	case "snapshot":
		_, err = concurrency.NewSTM(w.client, increment, concurrency.WithAbortContext(ctx),
			concurrency.WithIsolation(concurrency.SerializableSnapshot), concurrency.WithPrefetch(key))
	case "serializable":
		_, err = concurrency.NewSTMSerializable(ctx, w.client, increment)
	case "repeatable":
		_, err = concurrency.NewSTMRepeatable(ctx, w.client, increment)
	case "committed":
		// This level reads serializably and detects no conflicts, so the value may be stale.
		if _, err = concurrency.NewSTMReadCommitted(ctx, w.client, read); err == nil {
			record("counter", invokedAt-counterMicroseconds, now(), fields{"f": "read", "key": key, "value": value})
			covered("stm committed")
		}
		return
	}
	var completedAt int64
	if err == nil {
		completedAt = now()
		record("counter", invokedAt, completedAt, fields{"f": "read", "key": key, "value": value})
		covered("stm " + level)
	}
	record("counter", invokedAt, completedAt, fields{"f": "add", "key": key, "value": 1})
}
