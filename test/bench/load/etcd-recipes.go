// etcd's side of recipes.ts, with its Go client and recipes: etcd-recipes ENDPOINT.
// recipe-program.ts describes the protocol.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
	"go.etcd.io/etcd/clientv3/naming/endpoints"
	recipe "go.etcd.io/etcd/contrib/recipes"
)

const (
	// As in recipe-program.ts, so that both clients send keepalives at the same rate.
	sessionTTLSeconds  = 60
	detachedTTLSeconds = 60
	putTTLSeconds      = 36_000
	documentCount      = 10
	versionsKept       = 20
	versionsDirectory  = "/.versions/"
	fillInFlight       = 50
)

// A setting is what a recipe is set up with. Each session has a client of its own.
type setting struct {
	admin    *clientv3.Client
	sessions []*concurrency.Session
	path     string
	data     int
}

type recipeLoad struct {
	work    work
	workers int
	// The most operations that a slice may begin; 0 for no limit.
	countMax int
	// Verifies the operations of a slice, and restores the data for the next one. It is not timed.
	afterSlice func(operations int)
}

func expect[T comparable](actual, expected T) {
	if actual != expected {
		panic(fmt.Sprint("expected ", expected, ", but found ", actual))
	}
}

// times runs count operations at the same time.
func times(count int, operation func(index int)) {
	var running sync.WaitGroup
	running.Add(count)
	for i := 0; i < count; i++ {
		go func(i int) {
			defer running.Done()
			operation(i)
		}(i)
	}
	running.Wait()
}

func (s setting) countKeys() int {
	return int(must(s.admin.Get(ctx, s.path+"/", clientv3.WithPrefix(), clientv3.WithCountOnly())).Count)
}

func (s setting) deleteKeys() {
	must(s.admin.Delete(ctx, s.path+"/", clientv3.WithPrefix()))
}

// each lets every session repeat the operation.
func (s setting) each(operation func(*concurrency.Session)) *recipeLoad {
	idle := make(chan *concurrency.Session, len(s.sessions))
	for _, session := range s.sessions {
		idle <- session
	}
	return &recipeLoad{workers: len(s.sessions), work: timed(func() {
		session := <-idle
		operation(session)
		idle <- session
	})}
}

// broadcast makes numbered changes, one at a time. Each lasts until every session's reader has reported it.
func (s setting) broadcast(follow func(*concurrency.Session, func(change int)), change func(change int)) *recipeLoad {
	reports := make(chan int, len(s.sessions))
	times(len(s.sessions), func(i int) { follow(s.sessions[i], func(change int) { reports <- change }) })
	current := 0
	return &recipeLoad{workers: 1, work: timed(func() {
		current++
		change(current)
		for range s.sessions {
			expect(<-reports, current)
		}
	})}
}

// lockAll takes the mutexes in a fixed order, which is how etcd's users avoid a deadlock.
func lockAll(session *concurrency.Session, path string, count int) {
	mutexes := make([]*concurrency.Mutex, count)
	for i := range mutexes {
		mutexes[i] = concurrency.NewMutex(session, fmt.Sprint(path, "/", i))
		check(mutexes[i].Lock(ctx))
	}
	releases := make([]clientv3.Op, count)
	for i, mutex := range mutexes {
		releases[i] = clientv3.OpDelete(mutex.Key())
	}
	must(session.Client().Txn(ctx).Then(releases...).Commit())
}

// lockDetached holds a mutex with a lease of its own, which nothing renews.
func lockDetached(client *clientv3.Client, path string) {
	session := must(concurrency.NewSession(client, concurrency.WithTTL(detachedTTLSeconds)))
	session.Orphan()
	check(concurrency.NewMutex(session, path).Lock(ctx))
	must(client.Revoke(ctx, session.Lease()))
}

func queueSend(s setting) *recipeLoad {
	load := s.each(func(session *concurrency.Session) {
		check(recipe.NewQueue(session.Client(), s.path).Enqueue(value))
	})
	load.afterSlice = func(sent int) {
		expect(s.countKeys(), sent)
		s.deleteKeys()
	}
	return load
}

func queueReceive(s setting) *recipeLoad {
	backlog := s.data + len(s.sessions)
	send := func(count int) {
		times(fillInFlight, func(first int) {
			for i := first; i < count; i += fillInFlight {
				check(recipe.NewQueue(s.admin, s.path).Enqueue(value))
			}
		})
	}
	send(backlog)
	load := s.each(func(session *concurrency.Session) {
		expect(must(recipe.NewQueue(session.Client(), s.path).Dequeue()), value)
	})
	load.countMax = (s.data + 1) / 2
	load.afterSlice = func(received int) {
		expect(s.countKeys(), backlog-received)
		send(received)
	}
	return load
}

func transact(s setting) *recipeLoad {
	key := s.path + "/counter"
	load := s.each(func(session *concurrency.Session) {
		must(concurrency.NewSTM(session.Client(), func(tx concurrency.STM) error {
			tx.Put(key, strconv.Itoa(must(strconv.Atoi("0"+tx.Get(key)))+1))
			return nil
		}))
	})
	load.afterSlice = func(increments int) {
		expect(string(must(s.admin.Get(ctx, key)).Kvs[0].Value), strconv.Itoa(increments))
		s.deleteKeys()
	}
	return load
}

// mirror reads and decodes all keys, and then follows their changes until the context ends. It does what
// NewWatchChannel of the package endpoints does, but like the SDK it returns only when the watch exists.
func mirror[T any](until context.Context, session *concurrency.Session, path string, keys int, onChange func(map[string]T)) {
	values := map[string]T{}
	// As in the SDK, the versions of a configuration are kept, and not decoded.
	versions := map[string][]byte{}
	isVersion := func(key []byte) bool { return strings.HasPrefix(string(key), path+versionsDirectory) }
	decode := func(key, text []byte) {
		var decoded T
		check(json.Unmarshal(text, &decoded))
		values[string(key)] = decoded
	}
	client, prefix := session.Client(), clientv3.WithPrefix()
	initial := must(client.Get(until, path+"/", prefix))
	for _, entry := range initial.Kvs {
		if isVersion(entry.Key) {
			versions[string(entry.Key)] = entry.Value
		} else {
			decode(entry.Key, entry.Value)
		}
	}
	expect(len(values), keys)
	from := clientv3.WithRev(initial.Header.Revision + 1)
	changes := client.Watch(until, path+"/", prefix, from, clientv3.WithCreatedNotify())
	expect((<-changes).Created, true)
	go func() {
		for response := range changes {
			for _, event := range response.Events {
				if event.Type == clientv3.EventTypeDelete {
					delete(versions, string(event.Kv.Key))
				} else if isVersion(event.Kv.Key) {
					versions[string(event.Kv.Key)] = event.Kv.Value
				} else {
					decode(event.Kv.Key, event.Kv.Value)
					onChange(values)
				}
			}
		}
	}()
}

type document struct {
	Change   int               `json:"change"`
	Settings map[string]string `json:"settings"`
}

// config publishes as the SDK does: if no document has changed meanwhile, it writes one, saves all of them
// as a version, and deletes the oldest version.
func config(s setting) *recipeLoad {
	documents, revisions, published := map[string]document{}, map[string]int64{}, 0
	versionKey := func(number int) string { return fmt.Sprint(s.path, versionsDirectory, number) }
	publish := func(key string, content document) {
		documents[key] = content
		published++
		var unchanged []clientv3.Cmp
		for each := range documents {
			unchanged = append(unchanged, clientv3.Compare(clientv3.ModRevision(each), "=", revisions[each]))
		}
		outcome := must(s.admin.Txn(ctx).If(unchanged...).Then(
			clientv3.OpPut(key, string(must(json.Marshal(content)))),
			clientv3.OpPut(versionKey(published), string(must(json.Marshal(documents)))),
			clientv3.OpDelete(versionKey(published-versionsKept)),
		).Commit())
		expect(outcome.Succeeded, true)
		revisions[key] = outcome.Header.Revision
	}
	settings := map[string]string{}
	for i := 0; i*documentCount < s.data; i++ {
		settings[fmt.Sprint("setting", i)] = "value"
	}
	for i := 0; i < documentCount; i++ {
		publish(fmt.Sprint(s.path, "/d", i), document{0, settings})
	}
	changing := s.path + "/changing"
	change := func(change int) { publish(changing, document{change, map[string]string{}}) }
	change(0)
	follow := func(session *concurrency.Session, report func(int)) {
		mirror(ctx, session, s.path, documentCount+1, func(all map[string]document) { report(all[changing].Change) })
	}
	return s.broadcast(follow, change)
}

func (s setting) instanceKey(index int) string {
	return fmt.Sprintf("%s/%08d", s.path, index)
}

func (s setting) putInstance(index, change int) {
	session := s.sessions[index%len(s.sessions)]
	instance := endpoints.Endpoint{
		Addr:     fmt.Sprintf("10.0.%d.%d:8080", index>>8, index&255),
		Metadata: map[string]string{"change": strconv.Itoa(change)},
	}
	manager := must(endpoints.NewManager(session.Client(), s.path))
	check(manager.AddEndpoint(ctx, s.instanceKey(index), instance, clientv3.WithLease(session.Lease())))
}

func (s setting) registerAll() {
	times(s.data, func(i int) { s.putInstance(i, 0) })
}

func register(s setting) *recipeLoad {
	return &recipeLoad{workers: 1, work: func(record func()) {
		s.registerAll()
		record()
		expect(s.countKeys(), s.data)
		s.deleteKeys()
	}}
}

func discover(s setting) *recipeLoad {
	s.registerAll()
	return &recipeLoad{workers: 1, work: func(record func()) {
		until, stop := context.WithCancel(ctx)
		defer stop()
		times(len(s.sessions), func(i int) {
			mirror(until, s.sessions[i], s.path, s.data, func(map[string]endpoints.Endpoint) {})
		})
		record()
	}}
}

func instanceChange(s setting) *recipeLoad {
	s.registerAll()
	first := s.instanceKey(0)
	follow := func(session *concurrency.Session, report func(int)) {
		mirror(ctx, session, s.path, s.data, func(instances map[string]endpoints.Endpoint) {
			report(must(strconv.Atoi(instances[first].Metadata.(map[string]any)["change"].(string))))
		})
	}
	return s.broadcast(follow, func(change int) { s.putInstance(0, change) })
}

func putTTL(s setting) *recipeLoad {
	var count atomic.Int64
	load := s.each(func(session *concurrency.Session) {
		lease := must(session.Client().Grant(ctx, putTTLSeconds))
		must(session.Client().Put(ctx, fmt.Sprint(s.path, "/", count.Add(1)), value, clientv3.WithLease(lease.ID)))
	})
	load.afterSlice = func(int) { expect(s.countKeys(), int(count.Load())) }
	return load
}

// setUp returns nil for a recipe that etcd lacks.
func setUp(name string, s setting) *recipeLoad {
	switch name {
	case "put":
		return s.each(func(session *concurrency.Session) { must(session.Client().Put(ctx, s.path+"/key", value)) })
	case "get":
		must(s.admin.Put(ctx, s.path+"/key", value))
		return s.each(func(session *concurrency.Session) {
			expect(len(must(session.Client().Get(ctx, s.path+"/key")).Kvs), 1)
		})
	case "mutex":
		return s.each(func(session *concurrency.Session) {
			mutex := concurrency.NewMutex(session, s.path)
			check(mutex.Lock(ctx))
			check(mutex.Unlock(ctx))
		})
	case "election":
		return s.each(func(session *concurrency.Session) {
			election := concurrency.NewElection(session, s.path)
			check(election.Campaign(ctx, "name"))
			check(election.Resign(ctx))
		})
	case "read-lock":
		return s.each(func(session *concurrency.Session) {
			mutex := recipe.NewRWMutex(session, s.path)
			check(mutex.RLock())
			check(mutex.RUnlock())
		})
	case "write-lock":
		return s.each(func(session *concurrency.Session) {
			mutex := recipe.NewRWMutex(session, s.path)
			check(mutex.Lock())
			check(mutex.Unlock())
		})
	case "semaphore":
		return nil
	case "detached-lock":
		return s.each(func(session *concurrency.Session) { lockDetached(session.Client(), s.path) })
	case "lock-all":
		return s.each(func(session *concurrency.Session) { lockAll(session, s.path, s.data) })
	case "queue-send":
		return queueSend(s)
	case "queue-receive":
		return queueReceive(s)
	case "transact":
		return transact(s)
	case "config":
		return config(s)
	case "register":
		return register(s)
	case "discover":
		return discover(s)
	case "instance-change":
		return instanceChange(s)
	case "put-ttl":
		return putTTL(s)
	}
	panic("there is no recipe " + name)
}

func connect() *clientv3.Client {
	return must(clientv3.New(clientv3.Config{Endpoints: os.Args[1:2]}))
}

// close ends the watches before it deletes the keys, so that no reader sees the deletions.
func (s setting) close() {
	for _, session := range s.sessions {
		session.Orphan()
		session.Client().Close()
	}
	for _, session := range s.sessions {
		must(s.admin.Revoke(ctx, session.Lease()))
	}
	s.deleteKeys()
}

func main() {
	s := setting{admin: connect()}
	var load *recipeLoad
	for rows := 0; ; {
		var verb string
		if _, err := fmt.Scan(&verb); err != nil {
			return
		}
		switch verb {
		case "open":
			var name string
			var clients int
			must(fmt.Scan(&name, &clients, &s.data))
			rows++
			s.path = fmt.Sprintf("/bench/%d-%04d", os.Getpid(), rows)
			s.sessions = make([]*concurrency.Session, clients)
			times(clients, func(i int) {
				s.sessions[i] = must(concurrency.NewSession(connect(), concurrency.WithTTL(sessionTTLSeconds)))
			})
			if load = setUp(name, s); load != nil {
				fmt.Println("ready")
			} else {
				s.close()
				fmt.Println("unsupported")
			}
		case "run":
			var ms time.Duration
			must(fmt.Scan(&ms))
			count := load.countMax
			if count == 0 {
				count = math.MaxInt
			}
			result := runSlice(load.work, load.workers, count, ms*time.Millisecond, 0)
			if load.afterSlice != nil {
				load.afterSlice(len(result["micros"].([]int64)))
			}
			check(json.NewEncoder(os.Stdout).Encode(result))
		case "close":
			s.close()
			fmt.Println("closed")
		}
	}
}
