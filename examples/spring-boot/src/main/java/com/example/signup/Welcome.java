package com.example.signup;

/// The payload of an item: who gets a welcome mail.
record Welcome(String email) {
  static final String KIND = "welcome-email";
}
