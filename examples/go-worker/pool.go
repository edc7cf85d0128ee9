package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"strings"
	"sync"
	"time"

	"example.com/go-worker/api"
)

// ErrPermanent marks a failure that another attempt cannot fix. Its job goes to the dead-letter queue at once.
var ErrPermanent = errors.New("permanent failure")

// Handler runs a job. It must be idempotent, and must return soon after its context has ended.
// The result is kept if the queue has a keep period.
type Handler func(context.Context, api.QueueLeaseItem) (result string, err error)

// Pool runs the jobs of a queue.
type Pool struct {
	Client *api.Client
	Queue  string
	Handle Handler
	// Size is how many jobs run at a time.
	Size int
	// Lease is how long each heartbeat extends the lease of a running job.
	Lease time.Duration
	// Grace is how long a running job may continue after a stop.
	Grace time.Duration
}

// Run works until stop ends, or until a node refuses to lease from the queue.
func (p Pool) Run(stop context.Context) error {
	// The grace period also covers the last long poll, whose response may already hold jobs.
	ctx, abort := context.WithCancel(context.WithoutCancel(stop))
	defer abort()
	defer context.AfterFunc(stop, func() { time.AfterFunc(p.Grace, abort) })()
	var running sync.WaitGroup
	defer running.Wait()

	slots := make(chan struct{}, p.Size)
	for {
		slots <- struct{}{} // This waits until a slot is free.
		<-slots
		if stop.Err() != nil {
			return nil
		}
		leased, err := call[api.QueueLeaseResponseBody](ctx, p.Client.QueueNext, api.QueueNextRequest{
			QueueName: p.Queue, BatchSize: new(int32(p.Size - len(slots))), RequestTimeout: new("5s"),
		})
		if errors.Is(err, errRefused) {
			return err
		}
		for _, item := range leased.Items {
			if orZero(item.Isolated) {
				// This job may have crashed its last worker. If it runs alone, it cannot use up the attempts of others.
				p.process(ctx, stop, item, running.Wait)
				continue
			}
			slots <- struct{}{}
			running.Go(func() {
				p.process(ctx, stop, item, func() {})
				<-slots
			})
		}
	}
}

// process runs a job once awaitTurn has returned, and reports its outcome.
func (p Pool) process(ctx, stop context.Context, item api.QueueLeaseItem, awaitTurn func()) {
	job, interrupt := context.WithCancel(ctx)
	defer interrupt()
	held, endHeartbeats := context.WithCancel(context.WithoutCancel(ctx))
	defer endHeartbeats()
	go p.sendHeartbeats(held, item.Id, interrupt)

	awaitTurn()
	if stop.Err() != nil {
		interrupt() // The job is released without being started.
	}
	result, failure := p.attempt(job, item)

	report, cancel := context.WithTimeout(held, p.Lease)
	defer cancel()
	var err error
	switch {
	case failure == nil:
		_, err = call[api.Reply](report, p.Client.QueueComplete, api.QueueCompleteRequest{
			QueueName: p.Queue, Done: &[]api.QueueDone{{Id: item.Id, Result: &result}}, Partial: new(true),
		})
	case job.Err() != nil:
		_, err = call[api.Reply](report, p.Client.QueueRelease, api.QueueReleaseRequest{QueueName: p.Queue, Ids: []string{item.Id}})
	default:
		text := strings.ReplaceAll(fmt.Sprintf("%.2000s", failure), "\x00", " ")
		log.Printf("job %s failed: %q", item.Origin, text)
		failed := api.QueueRetryItem{Id: item.Id, Error: &text, Dead: new(errors.Is(failure, ErrPermanent))}
		_, err = call[api.Reply](report, p.Client.QueueRetry, api.QueueRetryRequest{
			QueueName: p.Queue, Items: []api.QueueRetryItem{failed}, Partial: new(true),
		})
	}
	if err != nil {
		log.Printf("cannot report the outcome of %s, so it may run again: %v", item.Origin, err)
	}
}

func (p Pool) attempt(job context.Context, item api.QueueLeaseItem) (result string, err error) {
	if job.Err() != nil {
		return "", job.Err()
	}
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v", cause)
		}
	}()
	return p.Handle(job, item)
}

// sendHeartbeats extends the lease until held ends. It interrupts a job that is cancelled or has lost its lease.
func (p Pool) sendHeartbeats(held context.Context, id string, interrupt func()) {
	request := api.QueueExtendRequest{QueueName: p.Queue, Ids: []string{id}, LeaseTimeout: new(p.Lease.String())}
	// The first heartbeat is early, because the queue's own lease timeout may be short.
	for pause := 500 * time.Millisecond; ; pause = p.Lease / 3 {
		select {
		case <-held.Done():
			return
		case <-time.After(pause):
		}
		untilExpiry, cancel := context.WithTimeout(held, p.Lease-pause)
		extended, err := call[api.QueueExtendResponseBody](untilExpiry, p.Client.QueueExtend, request)
		cancel()
		if err != nil && held.Err() == nil {
			log.Printf("cannot extend the lease of %s: %v", id, err)
		}
		if err != nil || len(orZero(extended.Lost)) > 0 {
			interrupt()
		}
	}
}
