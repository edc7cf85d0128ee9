package io.querator.client.task;

/// An error with the accessors of an HTTP client's exception.
final class Declined extends Exception {
  private final int status;

  Declined() {
    super("declined");
    status = 402;
  }

  public int getStatusCode() {
    return status;
  }

  public String getCode() {
    return "card_declined";
  }
}
