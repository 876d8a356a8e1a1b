// The counterpart of idle.ts, with etcd's Go client: etcd-idle COUNT ENDPOINT,ENDPOINT,... WATCH_EVERY
package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

const (
	key       = "/bench/idle/key"
	elections = 10
	// Matches the SDK's default.
	sessionTTLSeconds = 10
)

var ctx = context.Background()

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func campaign(client *clientv3.Client, election int) {
	session, err := concurrency.NewSession(client, concurrency.WithTTL(sessionTTLSeconds))
	must(err)
	go func() {
		must(concurrency.NewElection(session, fmt.Sprint("/bench/idle/election-", election)).Campaign(ctx, ""))
	}()
	go func() {
		<-session.Done()
		panic("a session was lost")
	}()
}

func main() {
	count, err := strconv.Atoi(os.Args[1])
	must(err)
	watchEvery, err := strconv.Atoi(os.Args[3])
	must(err)
	var client *clientv3.Client
	var watches []clientv3.WatchChan
	for i := 0; i < count; i++ {
		client, err = clientv3.New(clientv3.Config{
			Endpoints: strings.Split(os.Args[2], ","),
			// gRPC for Go does not ping more often than this.
			DialKeepAliveTime: 10 * time.Second,
		})
		must(err)
		if i%watchEvery == 0 {
			watches = append(watches, client.Watch(clientv3.WithRequireLeader(ctx), key))
		} else {
			campaign(client, i/2%elections)
		}
	}
	input := bufio.NewScanner(os.Stdin)
	for more := true; more; more = input.Scan() {
		_, err = client.Put(ctx, key, "")
		must(err)
		for _, watch := range watches {
			if len((<-watch).Events) == 0 {
				panic("a watch has ended")
			}
		}
		fmt.Println()
	}
}
