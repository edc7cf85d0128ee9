package com.example.bank;

import io.awspring.cloud.sqs.annotation.SqsListener;
import io.awspring.cloud.sqs.operations.SqsTemplate;
import org.springframework.stereotype.Component;

@Component
class Payments {
  private final SqsTemplate sqs;

  Payments(SqsTemplate sqs) {
    this.sqs = sqs;
  }

  void submit(Payment payment) {
    sqs.send(to -> to.queue("payments.fifo").messageGroupId(payment.account()).payload(payment));
  }

  @SqsListener("payments.fifo")
  void book(Payment payment) {
    System.out.println("booked " + payment.account() + " " + payment.amount());
  }
}
