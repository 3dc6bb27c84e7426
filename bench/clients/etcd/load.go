// Keeps Go's client busy on all endpoints, with its default settings. For each line of its input, it prints a JSON
// line about the time since the previous one.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
	"go.etcd.io/etcd/etcdserver/api/v3lock/v3lockpb"
)

// Each node gets the watches and leases of four clients.
const clients = 12

type summary struct {
	Calls       map[string]int
	Failures    []failure
	LostLeases  int
	WatchGapMax float64 // the longest time in seconds for which a watch had no event
}

type failure struct {
	Began float64 // in seconds since the previous summary
	Error string
}

var (
	guard     sync.Mutex
	current   = summary{Calls: map[string]int{}, Failures: []failure{}}
	since     = time.Now()
	lastEvent [clients]time.Time
	endpoints = strings.Split(os.Getenv("ETCDCTL_ENDPOINTS"), ",")
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func record(change func()) {
	guard.Lock()
	defer guard.Unlock()
	change()
}

func connect() *clientv3.Client {
	return must(clientv3.New(clientv3.Config{Endpoints: endpoints}))
}

func call(kind string, send func(context.Context) error) {
	began := time.Now()
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	err := send(ctx)
	record(func() {
		current.Calls[kind]++
		if err != nil {
			current.Failures = append(current.Failures, failure{began.Sub(since).Seconds(), kind + ": " + err.Error()})
		}
	})
}

func errorOf[T any](_ T, err error) error {
	return err
}

// repeat does not wait for a call, so that one which hangs does not hide what happens to later ones.
func repeat(kind string, send func(context.Context) error) {
	for range time.Tick(50 * time.Millisecond) {
		go call(kind, send)
	}
}

// follow fails if the watch misses or repeats a version.
func follow(number int, changes clientv3.WatchChan) {
	var version int64
	for response := range changes {
		for _, event := range must(response, response.Err()).Events {
			if version != 0 && event.Kv.Version != version+1 {
				log.Fatalf("a watch got version %d after %d", event.Kv.Version, version)
			}
			version = event.Kv.Version
		}
		record(func() {
			measureGap(number)
			lastEvent[number] = time.Now()
		})
	}
	log.Fatal("a watch has ended")
}

func measureGap(number int) {
	if gap := time.Since(lastEvent[number]).Seconds(); gap > current.WatchGapMax {
		current.WatchGapMax = gap
	}
}

func startCalls() {
	for number := range lastEvent {
		// The client gets the other endpoints once its watch and its lease are at this one.
		etcd := must(clientv3.New(clientv3.Config{Endpoints: []string{endpoints[number%len(endpoints)]}}))
		session := must(concurrency.NewSession(etcd, concurrency.WithTTL(10)))
		go func() {
			<-session.Done()
			record(func() { current.LostLeases++ })
		}()
		lastEvent[number] = time.Now()
		go follow(number, etcd.Watch(context.Background(), "load/put"))
		time.Sleep(3333 * time.Millisecond / clients) // A fault then meets renewals in every phase.
		etcd.SetEndpoints(endpoints...)
	}
	etcd := connect()
	go repeat("put", func(ctx context.Context) error { return errorOf(etcd.Put(ctx, "load/put", "")) })
	go repeat("get", func(ctx context.Context) error { return errorOf(etcd.Get(ctx, "load/put")) })
	go repeat("txn", func(ctx context.Context) error {
		exists := clientv3.Compare(clientv3.Version("load/txn"), ">", 0)
		return errorOf(etcd.Txn(ctx).If(exists).Then(clientv3.OpDelete("load/txn")).
			Else(clientv3.OpPut("load/txn", ""), clientv3.OpGet("load/put")).Commit())
	})
}

// startLocks lets the client's own mutexes and the server's Lock service compete for one name.
func startLocks() {
	var holders atomic.Int32
	hold := func() {
		if holders.Add(1) > 1 {
			log.Fatal("the lock has two holders")
		}
		time.Sleep(10 * time.Millisecond)
		holders.Add(-1)
	}
	compete := func(kind string, turn func(context.Context, *concurrency.Session) error) {
		for session := must(concurrency.NewSession(connect())); ; {
			call(kind, func(ctx context.Context) error { return turn(ctx, session) })
		}
	}
	for i := 0; i < 3; i++ {
		go compete("mutex", func(ctx context.Context, session *concurrency.Session) error {
			mutex := concurrency.NewMutex(session, "load/lock")
			if err := mutex.Lock(ctx); err != nil {
				return err
			}
			hold()
			return mutex.Unlock(ctx)
		})
		go compete("service", func(ctx context.Context, session *concurrency.Session) error {
			service := v3lockpb.NewLockClient(session.Client().ActiveConnection())
			lock, err := service.Lock(ctx, &v3lockpb.LockRequest{Name: []byte("load/lock"), Lease: int64(session.Lease())})
			if err != nil {
				return err
			}
			hold()
			return errorOf(service.Unlock(ctx, &v3lockpb.UnlockRequest{Key: lock.Key}))
		})
	}
}

func main() {
	map[string]func(){"calls": startCalls, "locks": startLocks}[os.Args[1]]()
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		record(func() {
			for number, last := range lastEvent {
				if !last.IsZero() {
					measureGap(number)
				}
			}
			fmt.Printf("%s\n", must(json.Marshal(current)))
			current, since = summary{Calls: map[string]int{}, Failures: []failure{}}, time.Now()
		})
	}
}
