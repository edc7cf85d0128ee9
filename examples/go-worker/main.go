// Command go-worker enqueues a greeting for each argument, and then works until SIGTERM or Ctrl-C.
package main

//go:generate go tool oapi-codegen -generate types,client -package api -o api/client.go openapi.yaml

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	"example.com/go-worker/api"
)

const queue = "greetings"

func greet(_ context.Context, item api.QueueLeaseItem) (string, error) {
	// Decoding the bytes into a type of your own keeps the digits of large numbers, which item.Json would round.
	var name string
	if err := json.Unmarshal(orZero(item.Bytes), &name); err != nil {
		return "", fmt.Errorf("%w: the payload must be a name: %w", ErrPermanent, err)
	}
	greeting := "Hello, " + name
	_, err := fmt.Println(greeting)
	return greeting, err
}

func main() {
	if err := run(os.Args[1:]); err != nil {
		log.Fatal(err)
	}
}

func run(names []string) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	client, err := newClient()
	if err != nil {
		return err
	}
	if _, err := call[api.QueuesPutResponseBody](ctx, client.QueuesPut, api.QueuesPutRequest{QueueName: queue}); err != nil {
		return err
	}
	for _, name := range names {
		id, err := enqueue(ctx, client, queue, name)
		if err != nil {
			return err
		}
		log.Println("enqueued", id)
	}
	pool := Pool{Client: client, Queue: queue, Handle: greet, Size: 4, Lease: time.Minute, Grace: 8 * time.Second}
	return pool.Run(ctx)
}
