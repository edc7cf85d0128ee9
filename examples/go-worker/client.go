package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"time"

	"example.com/go-worker/api"
)

const (
	statusFailed   = 453 // A node also returns this while it shuts down.
	statusRetry    = 454
	requestTimeout = 15 * time.Second
)

// errRefused marks a request that would fail again if it were resent.
var errRefused = errors.New("the request was refused")

func newClient() (*api.Client, error) {
	return api.NewClient(
		cmp.Or(os.Getenv("QUERATOR_URL"), "http://localhost:2319"),
		api.WithHTTPClient(&http.Client{Timeout: requestTimeout}),
		api.WithRequestEditorFn(func(_ context.Context, request *http.Request) error {
			if key := os.Getenv("QUERATOR_API_KEY"); key != "" {
				request.Header.Set("Authorization", "Bearer "+key)
			}
			return nil
		}),
	)
}

// enqueue adds a job and returns its id. A node remembers the idempotency key for longer than the request is resent.
func enqueue(ctx context.Context, client *api.Client, queue string, payload any) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	reply, err := call[api.Reply](ctx, client.QueueProduce, api.QueueProduceRequest{
		QueueName:      queue,
		Items:          []api.QueueProduceItem{{Json: payload}},
		IdempotencyKey: new(rand.Text()),
	})
	if err != nil || reply.Ids == nil { // After a resend, the job is stored but its id may be unknown.
		return "", err
	}
	return (*reply.Ids)[0], nil
}

// call invokes a method of the generated client. It repeats the request after temporary failures until the context ends.
func call[Result, Params, Body any](
	ctx context.Context,
	method func(context.Context, *Params, Body, ...api.RequestEditorFn) (*http.Response, error),
	body Body,
) (Result, error) {
	for {
		var result Result
		response, err := method(ctx, nil, body)
		if err == nil {
			err = read(response, &result)
		}
		if err == nil || errors.Is(err, errRefused) || ctx.Err() != nil {
			return result, err
		}
		log.Println("trying again:", err)
		select {
		case <-ctx.Done():
			return result, err
		case <-time.After(time.Second):
		}
	}
}

func read(response *http.Response, result any) error {
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	status := response.StatusCode
	if status == http.StatusOK {
		return json.Unmarshal(body, result)
	}
	if status == statusRetry || status == statusFailed || status >= http.StatusInternalServerError {
		return fmt.Errorf("status %d: %.500s", status, body)
	}
	return fmt.Errorf("%w with status %d: %.500s", errRefused, status, body)
}

// orZero reads an optional field. Responses omit the fields that have their zero value.
func orZero[T any](field *T) (value T) {
	if field != nil {
		value = *field
	}
	return value
}
