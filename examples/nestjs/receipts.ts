import { open, type FileHandle } from "node:fs/promises";
import { Injectable, Module, type OnModuleDestroy, type OnModuleInit } from "@nestjs/common";

/** Like a database connection, its file is usable only between the two hooks. */
@Injectable()
export class Receipts implements OnModuleInit, OnModuleDestroy {
  private file!: FileHandle;

  async onModuleInit(): Promise<void> {
    this.file = await open(new URL("receipts.txt", import.meta.url), "a");
  }

  async write(order: number): Promise<void> {
    await this.file.appendFile(`order ${order}\n`);
    console.log(`wrote the receipt for order ${order}`);
  }

  async onModuleDestroy(): Promise<void> {
    await this.file.close();
  }
}

@Module({ providers: [Receipts], exports: [Receipts] })
export class ReceiptsModule {}
