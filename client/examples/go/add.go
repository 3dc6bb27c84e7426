// Adds to a counter exactly once for each ID, however often the request is retried. See docs/other-languages.md.
package main

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"
)

// A marker must outlive every retry with its ID.
const markerTTL = 24 * time.Hour

var errRetry = errors.New("the outcome is unknown")

type object = map[string]any

type client struct {
	http      http.Client
	nodes     []string
	tokenFile string
}

func newClient(nodes, tokenFile, caFile string) (*client, error) {
	config := &tls.Config{}
	if caFile != "" {
		pem, err := os.ReadFile(caFile)
		if err != nil {
			return nil, err
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("%s contains no certificate", caFile)
		}
	}
	return &client{
		http:      http.Client{Timeout: 3 * time.Second, Transport: &http.Transport{TLSClientConfig: config}},
		nodes:     strings.Split(strings.Join(strings.Fields(nodes), ""), ","),
		tokenFile: tokenFile,
	}, nil
}

// addOnce returns nil if this call or an earlier one with the same ID has added the amount.
// After an error, the amount may have been added, and it is safe to call again with the same ID.
func (c *client) addOnce(key string, amount int64, id string) error {
	marker := key + "/applied/" + id
	body, err := json.Marshal(object{
		"conditions": []object{{"key": marker, "exists": false}},
		"steps": []object{
			{"op": "set", "key": marker, "value": "", "ttlMillis": markerTTL.Milliseconds()},
			{"op": "add", "key": key, "amount": amount},
		},
	})
	if err != nil {
		return err
	}
	deadline := time.Now().Add(30 * time.Second)
	for attempt := 0; ; attempt++ {
		err := c.send(c.nodes[attempt%len(c.nodes)], body)
		if !errors.Is(err, errRetry) || time.Now().After(deadline) {
			return err
		}
		log.Print(err)
		time.Sleep(200 * time.Millisecond)
	}
}

// send makes one attempt at a transaction whose only condition is that its marker is absent.
func (c *client) send(node string, body []byte) error {
	request, err := http.NewRequest(http.MethodPost, "http://"+node+"/txn", bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	if c.tokenFile != "" {
		token, err := os.ReadFile(c.tokenFile) // It may have been rotated since the last attempt.
		if err != nil {
			return err
		}
		request.URL.Scheme = "https"
		request.Header.Set("Authorization", "Bearer "+strings.TrimSpace(string(token)))
	}
	response, err := c.http.Do(request)
	if err != nil {
		return fmt.Errorf("%w: %v", errRetry, err)
	}
	defer response.Body.Close()
	var reply struct {
		Error                       string
		FailedCondition, FailedStep *int
	}
	if err := json.NewDecoder(response.Body).Decode(&reply); err != nil {
		return fmt.Errorf("%w: %s: %v", errRetry, node, err)
	}
	switch status := response.StatusCode; {
	case status == http.StatusOK:
		return nil
	case reply.FailedCondition != nil: // The marker exists, so an earlier attempt has succeeded.
		return nil
	case status == http.StatusServiceUnavailable, status == http.StatusGatewayTimeout,
		status == http.StatusConflict && reply.FailedStep == nil: // After a failover, a 409 may lack its cause.
		return fmt.Errorf("%w: %s: %s", errRetry, node, reply.Error)
	default:
		return errors.New(reply.Error)
	}
}

func main() {
	if len(os.Args) != 4 || os.Args[3] == "" || os.Getenv("TENURE_HTTP") == "" {
		log.Fatal("usage: TENURE_HTTP=HOST:PORT,... go run add.go KEY AMOUNT ID")
	}
	amount, err := strconv.ParseInt(os.Args[2], 10, 64)
	if err != nil {
		log.Fatalf("the amount must be an integer: %v", err)
	}
	tenure, err := newClient(os.Getenv("TENURE_HTTP"), os.Getenv("TENURE_TOKEN_FILE"), os.Getenv("TENURE_CA"))
	if err != nil {
		log.Fatal(err)
	}
	if err := tenure.addOnce(os.Args[1], amount, os.Args[3]); err != nil {
		log.Fatal(err)
	}
	fmt.Println("applied", os.Args[3])
}
