import { setTimeout } from "node:timers/promises";
import { CreateQueueCommand, SendMessageCommand, SQSClient } from "@aws-sdk/client-sqs";
import { Consumer } from "sqs-consumer";

const sqs = new SQSClient({});
const { QueueUrl: queueUrl = "" } = await sqs.send(new CreateQueueCommand({ QueueName: "reports" }));
await sqs.send(new SendMessageCommand({ QueueUrl: queueUrl, MessageBody: "2030-01" }));

const consumer = Consumer.create({
  sqs,
  queueUrl,
  visibilityTimeout: 60,
  heartbeatInterval: 4,
  terminateVisibilityTimeout: true, // A message that fails is visible again at once.
  messageSystemAttributeNames: ["ApproximateReceiveCount"],
  async handleMessage(message) {
    const attempt = message.Attributes?.ApproximateReceiveCount;
    if (attempt === "1") throw new Error("the database is busy");
    await setTimeout(6000); // Stands in for long work, during which heartbeats extend the visibility timeout.
    console.log(`made the report for ${message.Body} at attempt ${attempt}`);
    return message;
  },
});
consumer.on("processing_error", (error) => console.log(error.message));
consumer.on("error", (error) => console.error(`ERROR: ${error.message}`));
consumer.start();
