package com.example.shop

import io.querator.client.work.NewItem
import io.querator.spring.Jobs
import io.querator.spring.OnJob
import java.time.Duration
import org.springframework.beans.factory.getBean
import org.springframework.boot.autoconfigure.SpringBootApplication
import org.springframework.boot.runApplication

data class Order(val euros: Int, val isGift: Boolean = false)

data class Invoice(val cents: Int)

@SpringBootApplication
class Shop {
    @OnJob("invoice")
    fun invoice(order: Order) = Invoice(100 * order.euros + if (order.isGift) 50 else 0)
}

/** Runs one job, and prints `Invoice(cents=1750)`. */
fun main(arguments: Array<String>) {
    runApplication<Shop>(*arguments).use { application ->
        val jobs = application.getBean<Jobs>()
        val alias = NewItem.newAlias()
        jobs.enqueue(Order(17, isGift = true)) { it.alias(alias) }
        println(jobs.byAlias<Invoice>(Order::class.java, alias).result(Duration.ofMinutes(1)))
    }
}
