// Uses etcd's own client until stdin closes, and prints what it observes as lines of JSON.
// Usage: client ENDPOINTS SEED
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand"
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
	"unsafe"

	"go.etcd.io/etcd/clientv3"
)

const requestTimeout = 5 * time.Second

type fields = map[string]interface{}

// A worker runs one kind of test round in a loop, with its own connection and random source.
type worker struct {
	client *clientv3.Client
	random *rand.Rand
	round  int
}

var output sync.Mutex

func emit(line fields) {
	output.Lock()
	defer output.Unlock()
	must(json.NewEncoder(os.Stdout).Encode(line))
}

// now is CLOCK_MONOTONIC in microseconds, which Node.js reads as process.hrtime.
func now() int64 {
	var spec syscall.Timespec
	syscall.Syscall(syscall.SYS_CLOCK_GETTIME, 1, uintptr(unsafe.Pointer(&spec)), 0)
	return spec.Nano() / 1000
}

// record adds a call to the history of a model. completedAt is 0 if its outcome is unknown.
func record(model string, invokedAt, completedAt int64, call fields) {
	emit(fields{"kind": model, "invokedAt": invokedAt, "completedAt": completedAt, "call": call})
}

func violation(format string, args ...interface{}) {
	emit(fields{"kind": "violation", "text": fmt.Sprintf(format, args...)})
}

// covered reports that a feature was used successfully.
func covered(feature string) {
	emit(fields{"kind": "covered", "text": feature})
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func timeout(duration time.Duration) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), duration)
}

func (w *worker) pause(maxMs int) {
	time.Sleep(time.Duration(w.random.Intn(maxMs)) * time.Millisecond)
}

func main() {
	seed, err := strconv.ParseInt(os.Args[2], 10, 64)
	must(err)
	rounds := []func(*worker){mutexRound, mutexRound, electionRound, electionRound, stmRound, stmRound, leaseRound, watchRound}
	var isStopping sync.RWMutex
	for n, round := range rounds {
		client, err := clientv3.New(clientv3.Config{Endpoints: strings.Split(os.Args[1], ",")})
		must(err)
		go func(w *worker, round func(*worker)) {
			for ; ; w.round++ {
				isStopping.RLock()
				round(w)
				isStopping.RUnlock()
				w.pause(200)
			}
		}(&worker{client: client, random: rand.New(rand.NewSource(seed*100 + int64(n)))}, round)
	}
	io.Copy(io.Discard, os.Stdin)
	time.AfterFunc(2*time.Minute, func() {
		violation("liveness: a round did not finish")
		os.Exit(0)
	})
	isStopping.Lock()
}
