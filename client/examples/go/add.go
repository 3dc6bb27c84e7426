// Adds to a counter exactly once, however often the request is retried. See docs/http.md.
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
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"
)

var errRetry = errors.New("the outcome is unknown")

type object = map[string]any

// reply has the fields that this program uses from the responses of /sessions and /txn.
type reply struct {
	Error, Session string
	Sum            int64
}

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

// add returns the sum, whether this call or an earlier one with the same request ID has added the amount.
// After an error, the amount may have been added, and it is safe to call again with the same arguments.
func (c *client) add(key string, amount int64, requestID string) (int64, error) {
	transaction := object{"steps": []object{{"op": "add", "key": key, "amount": amount}}}
	result, err := c.post("/txn?requestId="+url.QueryEscape(requestID), transaction)
	return result.Sum, err
}

// post tries one node after another, until one gives a final response.
func (c *client) post(path string, request object) (reply, error) {
	body, err := json.Marshal(request)
	if err != nil {
		return reply{}, err
	}
	deadline := time.Now().Add(30 * time.Second)
	for {
		var result reply
		err := c.send(c.nodes[0], path, body, &result)
		if !errors.Is(err, errRetry) || time.Now().After(deadline) {
			return result, err
		}
		log.Print(err)
		c.nodes = append(c.nodes[1:], c.nodes[0])
		time.Sleep(200 * time.Millisecond)
	}
}

// send makes one attempt.
func (c *client) send(node, path string, body []byte, result *reply) error {
	request, err := http.NewRequest(http.MethodPost, "http://"+node+path, bytes.NewReader(body))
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
	if err := json.NewDecoder(response.Body).Decode(result); err != nil {
		return fmt.Errorf("%w: %s: %v", errRetry, node, err)
	}
	switch response.StatusCode {
	case http.StatusOK:
		return nil
	case http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return fmt.Errorf("%w: %s: %s", errRetry, node, result.Error)
	default:
		return errors.New(result.Error)
	}
}

func main() {
	if len(os.Args) < 3 || len(os.Args) > 4 || os.Getenv("TENURE_HTTP") == "" {
		log.Fatal("usage: TENURE_HTTP=HOST:PORT,... go run add.go KEY AMOUNT [REQUEST_ID]")
	}
	amount, err := strconv.ParseInt(os.Args[2], 10, 64)
	if err != nil {
		log.Fatalf("the amount must be an integer: %v", err)
	}
	tenure, err := newClient(os.Getenv("TENURE_HTTP"), os.Getenv("TENURE_TOKEN_FILE"), os.Getenv("TENURE_CA"))
	if err != nil {
		log.Fatal(err)
	}
	var requestID string
	if len(os.Args) == 4 {
		requestID = os.Args[3]
	} else {
		opened, err := tenure.post("/sessions", object{})
		if err != nil {
			log.Fatalf("nothing was added, because no session could be opened: %v", err)
		}
		requestID = opened.Session + ".1" // A program with more writes keeps the session, and counts up.
	}
	sum, err := tenure.add(os.Args[1], amount, requestID)
	if err != nil {
		log.Fatalf("request ID %s: %v", requestID, err)
	}
	fmt.Println(sum)
}
