/// Manages a node's queues: it tracks which queues exist, routes each request to a partition, and
/// opens, closes and moves partitions. It contains no HTTP code.
///
/// This package has the queues as this node serves them. Read [ServedQueue] first. The module's
/// README gives the order of the packages, which form no cycle.
///
/// Requests run on their callers' threads, and may block. Queues and partitions are added and
/// removed on a single thread, the [io.querator.service.thread.ServiceThread]. Slow work runs on
/// virtual threads, and hands its result back to that thread.
@NullMarked
package io.querator.service;

import org.jspecify.annotations.NullMarked;
