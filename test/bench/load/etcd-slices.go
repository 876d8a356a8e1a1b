// What etcd-load.go and etcd-recipes.go share. It is the counterpart of loop.ts.
package main

import (
	"context"
	"strings"
	"sync"
	"time"
)

var (
	ctx   = context.Background()
	value = strings.Repeat("v", 256)
)

// A work function calls record for each acknowledged operation.
type work func(record func())

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](result T, err error) T {
	check(err)
	return result
}

func timed(operation func()) work {
	return func(record func()) {
		operation()
		record()
	}
}

func runSlice(load work, workers, count int, limit, pause time.Duration) map[string]any {
	var micros []int64
	var guard sync.Mutex
	var running sync.WaitGroup
	start := time.Now()
	running.Add(workers)
	for i := 0; i < workers; i++ {
		go func() {
			defer running.Done()
			for done := 0; done < count && time.Since(start) < limit; time.Sleep(pause) {
				began := time.Now()
				load(func() {
					guard.Lock()
					defer guard.Unlock()
					micros = append(micros, time.Since(began).Microseconds())
					done = len(micros)
				})
			}
		}()
	}
	running.Wait()
	return map[string]any{"elapsedMicros": time.Since(start).Microseconds(), "micros": micros}
}
