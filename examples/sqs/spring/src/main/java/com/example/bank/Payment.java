package com.example.bank;

record Payment(String account, int amount) {}
