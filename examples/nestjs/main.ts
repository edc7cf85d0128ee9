// Accepts orders over HTTP, and writes their receipts in the background until Ctrl-C.
import { Body, Controller, HttpCode, Module, ParseIntPipe, Post } from "@nestjs/common";
import { NestFactory } from "@nestjs/core";
import { Jobs } from "./jobs.js";
import { ReceiptsModule } from "./receipts.js";
import { receipt } from "./tasks.js";

@Controller("orders")
class OrdersController {
  @Post()
  @HttpCode(202)
  async place(@Body("order", ParseIntPipe) order: number): Promise<void> {
    await receipt.enqueue({ order });
  }
}

// Nest starts the root module last and stops it first, so the worker belongs here.
@Module({ imports: [ReceiptsModule], controllers: [OrdersController], providers: [Jobs] })
class AppModule {}

const app = await NestFactory.create(AppModule);
app.enableShutdownHooks();
await app.listen(process.env.PORT ?? 3000, "127.0.0.1");
console.log(`POST to ${await app.getUrl()}/orders`);
