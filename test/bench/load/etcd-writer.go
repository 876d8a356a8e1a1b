// Writes one key repeatedly with etcd's Go client, and prints a line for each acknowledged write:
// etcd-writer ENDPOINT,ENDPOINT,...
package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"go.etcd.io/etcd/clientv3"
)

func main() {
	client, err := clientv3.New(clientv3.Config{
		Endpoints: strings.Split(os.Args[1], ","),
		// gRPC for Go does not ping more often than this.
		DialKeepAliveTime:    10 * time.Second,
		DialKeepAliveTimeout: time.Second,
	})
	if err != nil {
		panic(err)
	}
	for {
		// Matches the SDK's default timeout.
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		if _, err := client.Put(ctx, "/bench/failover", "v"); err == nil {
			fmt.Println()
		}
		cancel()
		time.Sleep(10 * time.Millisecond)
	}
}
