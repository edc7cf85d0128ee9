import { Injectable, type OnApplicationBootstrap, type OnModuleDestroy } from "@nestjs/common";
import { TaskWorker } from "querator";
import { Receipts } from "./receipts.js";
import { receipt } from "./tasks.js";

@Injectable()
export class Jobs implements OnApplicationBootstrap, OnModuleDestroy {
  private readonly worker: TaskWorker;

  constructor(receipts: Receipts) {
    this.worker = new TaskWorker([receipt.handler(({ order }) => receipts.write(order))], { signals: false });
  }

  onApplicationBootstrap(): void {
    void this.worker.run(); // A fatal error, such as a refused API key, ends the process.
  }

  async onModuleDestroy(): Promise<void> {
    await this.worker.stop();
  }
}
