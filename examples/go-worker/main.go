// Command go-worker enqueues a greeting for each argument, and then works until SIGTERM or Ctrl-C.
package main

//go:generate go tool oapi-codegen -generate types,client -package api -o api/client.go openapi.yaml

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	"example.com/go-worker/api"
)

const queue = "greetings"

func greet(_ context.Context, item api.QueueLeaseItem) error {
	_, err := fmt.Printf("Hello, %s\n", orZero(item.Bytes))
	return err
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
		id, err := enqueue(ctx, client, queue, []byte(name))
		if err != nil {
			return err
		}
		log.Println("enqueued", id)
	}
	worker := Worker{Client: client, Queue: queue, Handle: greet, Lease: time.Minute, Grace: 8 * time.Second}
	return worker.Run(ctx)
}
