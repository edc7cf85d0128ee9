package com.example.bank;

import java.util.Scanner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Submits a payment for each account and amount on standard input, and books the payments. */
@SpringBootApplication
class Application {
  public static void main(String[] arguments) {
    Payments payments = SpringApplication.run(Application.class, arguments).getBean(Payments.class);
    Scanner input = new Scanner(System.in);
    while (input.hasNext()) {
      payments.submit(new Payment(input.next(), input.nextInt()));
    }
  }
}
