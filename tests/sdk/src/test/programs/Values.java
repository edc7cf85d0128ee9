import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.Message;
import io.querator.client.task.Job;
import io.querator.client.task.ObjectTask;
import io.querator.client.task.Task;
import io.querator.client.task.TaskQueue;
import io.querator.client.task.Tasks;
import io.querator.client.work.FakeNode;
import io.querator.client.work.Item;
import io.querator.client.work.Worker;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import lombok.AllArgsConstructor;
import lombok.Builder;
import lombok.Data;
import lombok.Value;
import lombok.extern.jackson.Jacksonized;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** Runs an old job with a newer record and with Lombok's classes, and prints what arrives. */
public class Values {
  record OldParcel(int kilos, OffsetDateTime at) {
    public boolean isHeavy() {
      return kilos > 20;
    }
  }

  record Parcel(int kilos, OffsetDateTime at, int floor) {
    public boolean isHeavy() {
      return kilos > 20;
    }
  }

  @Data
  static class Basket {
    private List<String> items = new ArrayList<>();
  }

  @Data
  static class Cart {
    private final List<String> items = new ArrayList<>();
  }

  @Value
  static class Label {
    String postCode;
    int copies;
  }

  @Value
  @Builder
  @Jacksonized
  static class Built {
    String name;
    int count;
  }

  @Value
  @Builder
  @Jacksonized
  @AllArgsConstructor
  static class Advised {
    String name;
    int count;
  }

  /** Kotlin generates the same constructor and getters for a data class. */
  @Value
  static class Gift {
    int euros;
    boolean isGift;
    boolean isVIP;
  }

  record OldTree(com.fasterxml.jackson.databind.JsonNode tree) {}

  record Tree(JsonNode tree) {}

  static <P> void send(FakeNode node, TaskQueue queue, Class<P> type, P payload) {
    ObjectTask<P, Void> task = queue.objectTask(type.getSimpleName(), type);
    try (Tasks tasks = new Tasks(node.client())) {
      Worker worker =
          tasks.worker().handleVoid(task, item -> System.out.println(item.payload())).build();
      tasks.enqueue(task, payload);
      node.run(worker);
    } catch (IllegalArgumentException e) {
      System.out.println(e.getMessage());
    }
  }

  static void printLabel(FakeNode node, TaskQueue queue) {
    JsonMapper mapper =
        JsonMapper.builder().propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE).build();
    ObjectTask<Label, Void> task = queue.objectTask("print", Label.class);
    try (Tasks tasks = new Tasks(node.client(), mapper)) {
      tasks.enqueue(task, new Label("10115", 2));
      node.run(tasks.worker().handleVoid(task, item -> System.out.println(item.payload())).build());
    }
  }

  static void ship(Item<Parcel> item) throws Exception {
    Basket basket = new Basket();
    basket.getItems().add("book");
    Cart cart = new Cart();
    cart.getItems().add("book");

    // A reference to an overloaded method must still compile.
    item.once("line", System.out::println);
    System.out.println(item.payload());
    System.out.println(item.once("basket", Basket.class, () -> basket));
    System.out.println(item.once("cart", Cart.class, () -> cart));
  }

  public static void main(String[] arguments) {
    System.out.println("Jackson " + JsonMapper.shared().version());
    System.out.println(Message.class.getResource("Message.class"));
    TaskQueue queue = TaskQueue.named("parcels").keep(Duration.ofDays(1));
    Task<Parcel, Void> task = queue.task("ship", Parcel.class);
    OldParcel old = new OldParcel(30, OffsetDateTime.parse("2027-01-01T00:30+01:00"));
    try (FakeNode node = new FakeNode().crashAfterEachStep();
        Tasks tasks = new Tasks(node.client())) {
      Job<Void> job = tasks.enqueue(queue.task("ship", OldParcel.class), old);
      node.run(tasks.worker().handleVoid(task, Values::ship).build());
      System.out.println(job.status().item().getError());
      printLabel(node, queue);
      send(node, queue, Built.class, Built.builder().name("box").count(1).build());
      send(node, queue, Advised.class, Advised.builder().name("box").count(1).build());
      send(node, queue, Gift.class, new Gift(17, true, true));
      send(node, queue, OldTree.class, new OldTree(new ObjectMapper().createObjectNode()));
      send(node, queue, Tree.class, new Tree(JsonMapper.shared().readTree("[1]")));
    }
  }
}
