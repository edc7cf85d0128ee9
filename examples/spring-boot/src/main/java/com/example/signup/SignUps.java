package com.example.signup;

import io.querator.spring.Jobs;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

@RestController
class SignUps {
  private final Jobs jobs;

  SignUps(Jobs jobs) {
    this.jobs = jobs;
  }

  /// Answers as soon as the job is stored. Requests that come together share a call.
  @PostMapping("/signups")
  @ResponseStatus(HttpStatus.ACCEPTED)
  void signUp(@RequestParam String email) {
    jobs.enqueue(new Welcome(email));
  }
}
