// The counterpart of holders.ts, with etcd's Go client: etcd-holders COUNT ENDPOINT,... CA CERT KEY PASSWORD
package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
	"go.etcd.io/etcd/pkg/transport"
	"go.uber.org/zap"
	"google.golang.org/grpc"
)

const (
	// These two match the SDK's defaults.
	sessionTTLSeconds = 10
	requestTimeout    = 5 * time.Second
	retryPause        = time.Second
)

var (
	ctx         = context.Background()
	connections atomic.Int64
)

type holder struct {
	client         *clientv3.Client
	path           string
	holds, hasLost atomic.Bool
	seen           atomic.Value
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func dial(ctx context.Context, address string) (net.Conn, error) {
	connection, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
	if err == nil {
		connections.Add(1)
	}
	return connection, err
}

// Returns the revision of the write.
func (h *holder) write(value string) int64 {
	for ; ; time.Sleep(retryPause) {
		limited, cancel := context.WithTimeout(ctx, requestTimeout)
		// A read waits only for the election, but a put that was forwarded to a dead leader would time out.
		h.client.Get(limited, h.path+"/key")
		response, err := h.client.Put(limited, h.path+"/key", value)
		cancel()
		if err == nil {
			return response.Header.Revision
		}
	}
}

func (h *holder) hold() {
	for ; ; time.Sleep(retryPause) {
		session, err := concurrency.NewSession(h.client, concurrency.WithTTL(sessionTTLSeconds))
		if err != nil {
			continue
		}
		if concurrency.NewMutex(session, h.path+"/lock").Lock(ctx) == nil {
			h.holds.Store(true)
			<-session.Done()
			h.holds.Store(false)
			h.hasLost.Store(true)
		}
		session.Close()
	}
}

func (h *holder) watch(from int64) {
	for ; ; time.Sleep(retryPause) {
		for response := range h.client.Watch(ctx, h.path+"/key", clientv3.WithRev(from)) {
			for _, event := range response.Events {
				h.seen.Store(string(event.Kv.Value))
			}
		}
	}
}

func main() {
	count, err := strconv.Atoi(os.Args[1])
	must(err)
	security, err := transport.TLSInfo{TrustedCAFile: os.Args[3], CertFile: os.Args[4], KeyFile: os.Args[5]}.ClientConfig()
	must(err)
	security.CurvePreferences = []tls.CurveID{tls.X25519}
	logging := zap.NewProductionConfig()
	logging.Level.SetLevel(zap.FatalLevel)
	config := clientv3.Config{
		Endpoints:         strings.Split(os.Args[2], ","),
		TLS:               security,
		DialKeepAliveTime: 10 * time.Second,
		DialOptions:       []grpc.DialOption{grpc.WithContextDialer(dial)},
		LogConfig:         &logging,
	}
	if os.Args[6] != "" {
		config.Username, config.Password = "root", os.Args[6]
	}
	var holders []*holder
	for i := 0; i < count; i++ {
		client, err := clientv3.New(config)
		must(err)
		h := &holder{client: client, path: fmt.Sprintf("/bench/%d-%d", os.Getpid(), i)}
		holders = append(holders, h)
		go h.watch(h.write("before"))
		go h.hold()
	}
	for _, h := range holders {
		for !h.holds.Load() || h.seen.Load() == nil {
			time.Sleep(5 * time.Millisecond)
		}
	}
	fmt.Println()
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		served, lost := 0, 0
		for _, h := range holders {
			if input.Text() == "write" {
				go h.write("after")
			}
			if h.holds.Load() && h.seen.Load() == "after" {
				served++
			}
			if h.hasLost.Load() {
				lost++
			}
		}
		fmt.Println(served, lost, connections.Load())
	}
}
