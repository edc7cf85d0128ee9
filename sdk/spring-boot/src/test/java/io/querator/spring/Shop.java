package io.querator.spring;

import io.querator.client.work.Item;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.Assert;

/// An application with JPA, whose purchases get receipts.
@EnableAutoConfiguration
class Shop {
  @Entity(name = "purchase")
  static class Purchase {
    @Id long id;
    boolean receipted;
  }

  /// A bean, so that a test can change it after the enqueue.
  static class Receipt {
    private long purchase;

    static Receipt of(long purchase) {
      Receipt receipt = new Receipt();
      receipt.setPurchase(purchase);
      return receipt;
    }

    public long getPurchase() {
      return purchase;
    }

    public void setPurchase(long purchase) {
      this.purchase = purchase;
    }
  }

  record Refund() {}

  private final EntityManager entities;
  private final Jobs jobs;

  Shop(EntityManager entities, Jobs jobs) {
    this.entities = entities;
    this.jobs = jobs;
  }

  @Transactional
  void place(long id, boolean paid) {
    Purchase purchase = new Purchase();
    purchase.id = id;
    entities.persist(purchase);
    jobs.enqueue(Receipt.of(id));
    Assert.state(paid, "declined");
  }

  @OnJob("receipt")
  @Transactional
  void receipt(Receipt receipt) {
    entities.find(Purchase.class, receipt.getPurchase()).receipted = true;
  }

  @OnJob("refund")
  @Transactional
  void refund(Item<Refund> item) throws Exception {
    item.once("pay", () -> {});
  }
}
