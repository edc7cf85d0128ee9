package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"example.com/go-worker/api"
)

// fixture is a new queue with one job, and a pool for it.
type fixture struct {
	Pool
	t  *testing.T
	id string
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func newFixture(t *testing.T) fixture {
	t.Parallel()
	client, queue := must(newClient()), "go-"+rand.Text()
	must(call[api.QueuesPutResponseBody](t.Context(), client.QueuesPut, api.QueuesPutRequest{
		QueueName: queue, Keep: new("1h"), RetryDelay: new("1ms"), DeadQueue: new(""),
		LeaseTimeout: new("10s"), RequestedPartitions: new(int32(3)),
	}))
	t.Cleanup(func() {
		must(call[api.Reply](context.Background(), client.QueuesDelete, api.QueuesDeleteRequest{QueueName: queue, Force: new(true)}))
	})
	id := must(enqueue(t.Context(), client, queue, "Ada"))
	return fixture{Pool{Client: client, Queue: queue, Size: 4, Lease: 15 * time.Second}, t, id}
}

// start runs the pool until the test ends, or until the returned function is called.
func (f fixture) start(handle Handler) (stop func()) {
	f.Handle = handle
	ctx, cancel := context.WithCancel(f.t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		if err := f.Run(ctx); err != nil {
			f.t.Error(err)
		}
	})
	stop = func() { cancel(); running.Wait() }
	f.t.Cleanup(stop)
	return stop
}

// startEndlessJob returns once a handler runs that ends only with its context.
func (f fixture) startEndlessJob() (stop func()) {
	started := make(chan struct{})
	stop = f.start(func(ctx context.Context, _ api.QueueLeaseItem) (string, error) {
		close(started)
		<-ctx.Done()
		return "", ctx.Err()
	})
	<-started
	return stop
}

// awaitUntil returns the job once it meets the condition, or as it is after a minute.
func (f fixture) awaitUntil(condition func(api.QueueItem) bool) (job api.QueueItem) {
	request := api.QueueWaitRequest{QueueName: f.Queue, Id: &f.id, RequestTimeout: new("500ms")}
	for deadline := time.Now().Add(time.Minute); !condition(job) && time.Now().Before(deadline); {
		job = must(call[api.QueueItem](f.t.Context(), f.Client.QueueWait, request))
	}
	return job
}

func (f fixture) await(state string, attempts int32) api.StorageItem {
	f.t.Helper()
	job := f.awaitUntil(func(job api.QueueItem) bool { return job.State == state })
	if used := orZero(job.Item.Attempts); job.State != state || used != attempts {
		f.t.Fatalf("the job is %s after %d attempts, want %s after %d", job.State, used, state, attempts)
	}
	return job.Item
}

func TestRetriesAnErrorAndAPanic(t *testing.T) {
	f := newFixture(t)
	f.start(func(_ context.Context, item api.QueueLeaseItem) (string, error) {
		switch item.Attempts {
		case 1:
			return "", errors.New("down")
		case 2:
			panic(orZero(item.Error))
		}
		return fmt.Sprintf("%s after %s", *item.Bytes, orZero(item.Error)), nil
	})
	if result := orZero(f.await("completed", 3).Result); result != `"Ada" after panic: down` {
		t.Fatalf("got the result %q", result)
	}
}

func TestGivesUpAfterAPermanentFailure(t *testing.T) {
	f := newFixture(t)
	f.id = must(enqueue(t.Context(), f.Client, f.Queue, 17))
	f.start(greet)
	f.await("dead", 1)
}

func TestRunsJobsTogetherButAnIsolatedJobAlone(t *testing.T) {
	f := newFixture(t)
	// The test lets its own lease expire, and a last attempt that follows is isolated.
	must(call[api.QueuesPutResponseBody](t.Context(), f.Client.QueuesPut, api.QueuesPutRequest{QueueName: f.Queue, MaxAttempts: new(int32(2))}))
	must(call[api.QueueLeaseResponseBody](t.Context(), f.Client.QueueLease, api.QueueLeaseRequest{QueueName: f.Queue}))
	var running atomic.Int32
	var started sync.WaitGroup
	started.Add(3)
	for range 3 {
		must(enqueue(t.Context(), f.Client, f.Queue, "neighbour"))
	}
	gate := make(chan struct{})
	f.start(func(_ context.Context, item api.QueueLeaseItem) (string, error) {
		together := running.Add(1)
		defer running.Add(-1)
		if string(*item.Bytes) == `"neighbour"` {
			started.Done()
			<-gate
		}
		return fmt.Sprint(together), nil
	})
	started.Wait()

	f.awaitUntil(func(job api.QueueItem) bool { return orZero(job.Item.Attempts) == 2 })
	close(gate)

	if together := orZero(f.await("completed", 2).Result); together != "1" {
		t.Fatalf("%s jobs were running, want only the isolated one", together)
	}
}

func TestKeepsTheLeaseOfAJobThatOutlastsTheLeaseTimeout(t *testing.T) {
	f := newFixture(t)
	f.start(func(ctx context.Context, _ api.QueueLeaseItem) (string, error) {
		time.Sleep(13 * time.Second)
		return "", ctx.Err()
	})
	f.await("completed", 1)
}

func TestReleasesItsJobAtAStopWithoutUsingAnAttempt(t *testing.T) {
	f := newFixture(t)
	stop := f.startEndlessJob()
	stop()
	f.start(greet)
	f.await("completed", 1)
}

func TestInterruptsACancelledJob(t *testing.T) {
	f := newFixture(t)
	interrupted := make(chan struct{})
	f.start(func(ctx context.Context, _ api.QueueLeaseItem) (string, error) {
		must(call[api.QueueCancelResponseBody](t.Context(), f.Client.QueueCancel, api.QueueCancelRequest{QueueName: f.Queue, Ids: &[]string{f.id}}))
		<-ctx.Done()
		close(interrupted)
		return "", ctx.Err()
	})
	select {
	case <-interrupted:
	case <-time.After(time.Minute):
		t.Fatal("the handler was not interrupted")
	}
}

// lossyClient loses the first response.
type lossyClient struct{ hasLost bool }

func (c *lossyClient) Do(request *http.Request) (*http.Response, error) {
	response, err := http.DefaultClient.Do(request)
	if err != nil || c.hasLost {
		return response, err
	}
	c.hasLost = true
	return nil, errors.Join(errors.New("connection reset"), response.Body.Close())
}

func TestEnqueuesOnceIfAResponseIsLost(t *testing.T) {
	f := newFixture(t)
	f.Client.Client = &lossyClient{}
	must(enqueue(t.Context(), f.Client, f.Queue, "Bob"))

	var backlog api.QueueBacklog
	if err := read(must(f.Client.Backlog(t.Context(), f.Queue)), &backlog); err != nil || backlog.Waiting != 2 {
		t.Fatalf("%d jobs are waiting, want 2 (error: %v)", backlog.Waiting, err)
	}
}

func TestStopsIfItsQueueDoesNotExist(t *testing.T) {
	pool := Pool{Client: must(newClient()), Queue: rand.Text(), Size: 1}
	if err := pool.Run(t.Context()); !errors.Is(err, errRefused) {
		t.Fatalf("got %v, want a refusal", err)
	}
}
