package main

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/etcdserver/api/v3rpc/rpctypes"
)

// An event is a watch event. Only puts have a value.
type event struct {
	key, value, previous string
	revision             int64
}

// A watch is one combination of options, with the events that it has received.
type watch struct {
	key, end                     string
	noPuts, noDeletes, hasPrevKV bool
	events                       []event
	err                          error
}

// watchRound writes a known sequence of changes, one of which needs fragments, and compares it with what
// several watches on one stream receive.
func watchRound(w *worker) {
	// The prefix sorts after every other key, so an unbounded watch gets only this round's changes.
	prefix := fmt.Sprintf("~watch/%06d/", w.round)
	last := prefix + "00007"
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	start := w.applyOnce(0) + 1
	var receivers sync.WaitGroup
	watches := make([]watch, 9)
	for n := range watches {
		each := &watches[n]
		options, watchCtx := w.chooseOptions(each, n, prefix, last, start), ctx
		if n == len(watches)-1 {
			watchCtx = clientv3.WithRequireLeader(ctx)
		}
		responses := w.client.Watch(watchCtx, each.key, options...)
		receivers.Add(1)
		go func() {
			defer receivers.Done()
			each.receive(responses, last)
		}()
	}
	written := w.writeChanges(ctx, prefix, last)
	defer time.AfterFunc(45*time.Second, cancel).Stop()
	receivers.Wait()
	for _, each := range watches {
		each.check(written)
	}
	covered("watch")
	w.pause(3000)
}

func (w *worker) chooseOptions(each *watch, n int, prefix, single string, start int64) (options []clientv3.OpOption) {
	add := func(isChosen bool, option clientv3.OpOption) bool {
		if isChosen {
			options = append(options, option)
		}
		return isChosen
	}
	each.key, each.end = prefix, "\xff"
	add(n%4 == 0, clientv3.WithPrefix())
	add(n%4 == 1, clientv3.WithFromKey())
	if add(n%4 == 2, clientv3.WithRange(prefix+"001")) {
		each.end = prefix + "001"
	}
	if n%4 == 3 {
		each.key, each.end = single, single+"\x00"
	}
	add(n < 2 || w.random.Intn(2) == 0, clientv3.WithFragment())
	add(w.random.Intn(2) == 0, clientv3.WithRev(start))
	add(w.random.Intn(2) == 0, clientv3.WithCreatedNotify())
	add(w.random.Intn(2) == 0, clientv3.WithProgressNotify())
	each.hasPrevKV = add(n == 0 || w.random.Intn(2) == 0, clientv3.WithPrevKV())
	each.noPuts = add(n == 4+w.round%4, clientv3.WithFilterPut())
	each.noDeletes = add(n == 4+(w.round+1)%4, clientv3.WithFilterDelete())
	return options
}

// writeChanges creates thousands of keys, deletes them in one revision, and then creates and deletes `last`.
func (w *worker) writeChanges(ctx context.Context, prefix, last string) (written []event) {
	const batchKeys = 100
	// Many keys make Quorate send several fragments. Large values fill the stream, and make etcd fragment too.
	value, batches := "v", 90+w.random.Intn(20)
	if w.round%2 == 1 {
		value, batches = strings.Repeat("v", 700), 30
	}
	for batch := 0; batch < batches; batch++ {
		var puts []clientv3.Op
		for n := 0; n < batchKeys; n++ {
			puts = append(puts, clientv3.OpPut(fmt.Sprintf("%s%05d", prefix, batch*batchKeys+n), value))
		}
		revision := w.applyOnce(1+batch, puts...)
		for _, put := range puts {
			written = append(written, event{string(put.KeyBytes()), value, "", revision})
		}
	}
	revision := w.applyOnce(batches+1, clientv3.OpDelete(prefix, clientv3.WithPrefix()))
	for _, put := range written {
		written = append(written, event{put.key, "", value, revision})
	}
	w.client.RequestProgress(ctx)
	written = append(written, event{last, "last", "", w.applyOnce(batches+2, clientv3.OpPut(last, "last"))})
	return append(written, event{last, "", "last", w.applyOnce(batches+3, clientv3.OpDelete(last))})
}

// applyOnce repeats a step of the round until it is known to have been applied, and returns its revision.
func (w *worker) applyOnce(step int, operations ...clientv3.Op) int64 {
	key := fmt.Sprintf("/driver/steps/%d", w.round)
	for ; ; time.Sleep(100 * time.Millisecond) {
		ctx, cancel := timeout(time.Second)
		response, err := w.client.Txn(ctx).If(clientv3.Compare(clientv3.Version(key), "=", step)).
			Then(append(operations, clientv3.OpPut(key, ""))...).Else(clientv3.OpGet(key)).Commit()
		cancel()
		if err == nil && response.Succeeded {
			return response.Header.Revision
		} else if err == nil {
			return response.Responses[0].GetResponseRange().Kvs[0].ModRevision
		}
	}
}

// receive collects events until the round's last change that passes the filters.
func (each *watch) receive(responses clientv3.WatchChan, last string) {
	var progress, delivered int64
	deletes := 0
	for response := range responses {
		if each.err = response.Err(); each.err != nil {
			return
		}
		if response.IsProgressNotify() {
			progress = response.Header.Revision
		}
		before := delivered
		for _, change := range response.Events {
			got := event{string(change.Kv.Key), string(change.Kv.Value), "", change.Kv.ModRevision}
			// Client version 3.4.23 resumes at the revision of a progress notification instead of the next one.
			if got.revision == progress && got.revision == before {
				continue
			}
			if got.revision <= progress {
				each.err = fmt.Errorf("revision %d came after progress to %d", got.revision, progress)
				return
			}
			if change.PrevKv != nil {
				got.previous = string(change.PrevKv.Value)
			}
			each.events, delivered = append(each.events, got), got.revision
			if got.key == last && got.value == "" {
				deletes++
			}
			if deletes == 2 || (each.noDeletes && got.value == "last") {
				return
			}
		}
	}
}

func (each *watch) check(written []event) {
	var expected []event
	for _, change := range written {
		isFiltered := (each.noPuts && change.value != "") || (each.noDeletes && change.value == "")
		if !each.hasPrevKV {
			change.previous = ""
		}
		if !isFiltered && change.key >= each.key && change.key < each.end {
			expected = append(expected, change)
		}
	}
	equal := 0
	for equal < len(expected) && equal < len(each.events) && expected[equal] == each.events[equal] {
		equal++
	}
	if equal < len(each.events) || (equal < len(expected) && each.err != rpctypes.ErrNoLeader) {
		violation("watch: %s got %d of %d events, of which the first %d are right (error: %v)",
			each.key, len(each.events), len(expected), equal, each.err)
	}
}
