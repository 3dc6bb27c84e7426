// Takes a lock or wins an election, and then stores each line of its input under that protection.
// It also prints every stored line, whoever wrote it. See docs/etcd.md.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func connect() *clientv3.Client {
	config := clientv3.Config{
		Endpoints:   strings.Split(os.Getenv("ETCDCTL_ENDPOINTS"), ","),
		DialTimeout: 10 * time.Second,
		// Without pings, the client would keep sending calls to a host that has gone silent.
		DialKeepAliveTime:    10 * time.Second,
		DialKeepAliveTimeout: 3 * time.Second,
	}
	config.Username, config.Password, _ = strings.Cut(os.Getenv("ETCDCTL_USER"), ":")
	if ca := os.Getenv("ETCDCTL_CACERT"); ca != "" {
		config.TLS = must(transport.TLSInfo{TrustedCAFile: ca}.ClientConfig())
	}
	return must(clientv3.New(config))
}

// printChanges relies on the client, which resumes the watch at another node.
func printChanges(changes clientv3.WatchChan) {
	for response := range changes {
		for _, event := range must(response, response.Err()).Events {
			fmt.Printf("revision %d: %s\n", event.Kv.ModRevision, event.Kv.Value)
		}
	}
}

// acquire waits for its turn, and returns the key that exists for as long as the session holds the lock or leads.
func acquire(ctx context.Context, session *concurrency.Session, mode, name string) (string, error) {
	if mode == "elect" {
		election := concurrency.NewElection(session, name)
		err := election.Campaign(ctx, must(os.Hostname()))
		return election.Key(), err
	}
	mutex := concurrency.NewMutex(session, name)
	err := mutex.Lock(ctx)
	return mutex.Key(), err
}

// store retries after an unknown outcome. That is safe only because storing a line twice does no harm.
func store(etcd *clientv3.Client, held clientv3.Cmp, key, line string) {
	for attempt := 1; ; attempt++ {
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		response, err := etcd.Txn(ctx).If(held).Then(clientv3.OpPut(key, line)).Commit()
		cancel()
		if err == nil || attempt == 5 {
			if !must(response, err).Succeeded {
				log.Fatal("the lock was lost")
			}
			return
		}
	}
}

func main() {
	if len(os.Args) != 3 || os.Args[1] != "lock" && os.Args[1] != "elect" || os.Getenv("ETCDCTL_ENDPOINTS") == "" {
		log.Fatal("usage: ETCDCTL_ENDPOINTS=URL,... report lock|elect KEY")
	}
	ctx, mode, key := context.Background(), os.Args[1], os.Args[2]
	etcd := connect()
	now := must(etcd.Get(ctx, key)).Header.Revision
	go printChanges(etcd.Watch(ctx, key, clientv3.WithRev(now+1)))

	session := must(concurrency.NewSession(etcd, concurrency.WithTTL(10)))
	defer session.Close()
	fmt.Println("waiting")
	owner := must(acquire(ctx, session, mode, key+".owner"))
	found := must(etcd.Get(ctx, owner)).Kvs
	if len(found) == 0 {
		log.Fatal("the lock was lost")
	}
	token := found[0].CreateRevision
	fmt.Println("fencing token", token)
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		store(etcd, clientv3.Compare(clientv3.CreateRevision(owner), "=", token), key, input.Text())
	}
}
