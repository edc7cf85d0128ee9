package io.querator.api;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.querator.api.codec.ListCodec;
import io.querator.client.Call;
import io.querator.client.Outcome;
import io.querator.storage.StorageException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The registry that maps each call to its handler.
public final class CallHandlers {
  private static final Logger log = LoggerFactory.getLogger(CallHandlers.class);

  private final Map<String, Binding> byPath;

  /// @param element the type of the elements of a streamed list, or null
  private record Binding(Call<?, ?> call, CallHandler<?, ?> handler, @Nullable Message element) {}

  private CallHandlers(Map<String, Binding> byPath) {
    this.byPath = byPath;
  }

  public static Builder builder() {
    return builder(CallFilter.NONE);
  }

  public static Builder builder(CallFilter filter) {
    return new Builder(filter);
  }

  Collection<Call<?, ?>> calls() {
    return byPath.values().stream().<Call<?, ?>>map(Binding::call).toList();
  }

  Optional<Message> streamedElement(Call<?, ?> call) {
    return Optional.ofNullable(binding(call).element());
  }

  @SuppressWarnings("unchecked") // The builder binds a call only to a handler of its own types.
  <Q extends Message, A extends Message> CallHandler<Q, A> of(Call<Q, A> call) {
    return (CallHandler<Q, A>) binding(call).handler();
  }

  private Binding binding(Call<?, ?> call) {
    Binding binding = byPath.get(call.path());
    if (binding == null) {
      throw Refusals.noSuchMethod(call.path());
    }
    return binding;
  }

  /// Collects the handlers. Each method throws [IllegalArgumentException] if the call already has
  /// one. Not thread-safe.
  public static final class Builder {
    private final Map<String, Binding> byPath = new HashMap<>();
    private final CallFilter filter;

    private Builder(CallFilter filter) {
      this.filter = filter;
    }

    /// Registers a call that only reads, or that leaves all writing to partitions.
    public <Q extends Message, A extends Message> Builder on(
        Call<Q, A> call, CallHandler<Q, A> handler) {
      return bind(call, handler, Outcome.NOT_EXECUTED, null);
    }

    /// Registers a call of which other nodes execute a part, such as the part for one partition.
    ///
    /// @param part answers when another node has forwarded the call
    public <Q extends Message, A extends Message> Builder on(
        Call<Q, A> call, CallHandler<Q, A> handler, CallHandler<Q, A> part) {
      return on(call, either(handler, part));
    }

    /// Registers a call that writes to the catalogue, or reads after it has written, so that its
    /// outcome is unknown if the storage fails.
    public <Q extends Message, A extends Message> Builder onChange(
        Call<Q, A> call, CallHandler<Q, A> handler) {
      return bind(call, handler, Outcome.UNKNOWN, null);
    }

    /// @param part answers when another node has forwarded the call
    public <Q extends Message, A extends Message> Builder onChange(
        Call<Q, A> call, CallHandler<Q, A> handler, CallHandler<Q, A> part) {
      return onChange(call, either(handler, part));
    }

    /// Registers a call whose answer is one list, which a transport can stream.
    ///
    /// @param element the default instance of the list's elements
    /// @throws IllegalArgumentException if the answer is not a list of such elements
    public <Q extends Message, A extends Message, E extends Message> Builder onList(
        Call<Q, A> call, E element, ListHandler<Q, E> handler) {
      FieldDescriptor list = ListCodec.listField(call.answer(), element);
      CallHandler<Q, A> collecting =
          (request, context) -> {
            Message.Builder collected = call.answer().newBuilderForType();
            Consumer<Message> stream = context.stream();
            handler.handle(
                request,
                context,
                stream == null ? one -> collected.addRepeatedField(list, one) : stream::accept);
            @SuppressWarnings("unchecked") // A message's builder builds messages of its type.
            A answer = (A) collected.build();
            return answer;
          };
      return bind(call, collecting, Outcome.NOT_EXECUTED, element);
    }

    public CallHandlers build() {
      return new CallHandlers(Map.copyOf(byPath));
    }

    private static <Q extends Message, A extends Message> CallHandler<Q, A> either(
        CallHandler<Q, A> forClients, CallHandler<Q, A> forNodes) {
      return (request, context) ->
          (context.caller().forwarded() == null ? forClients : forNodes).handle(request, context);
    }

    /// @param onFailure the outcome that is reported to the client if a storage is unavailable
    private <Q extends Message, A extends Message> Builder bind(
        Call<Q, A> call, CallHandler<Q, A> handler, Outcome onFailure, @Nullable Message element) {
      CallHandler<Q, A> guarded =
          (request, context) -> {
            try {
              return handler.handle(request, context);
            } catch (StorageException.Unavailable | StorageException.Fenced e) {
              Refusals.logCause(call.path() + ": " + e.getMessage());
              log.atDebug()
                  .addKeyValue("path", call.path())
                  .setCause(e)
                  .log("a storage is unavailable");
              throw Refusals.storageAway(onFailure);
            }
          };
      if (byPath.putIfAbsent(call.path(), new Binding(call, filter.around(call, guarded), element))
          != null) {
        throw new IllegalArgumentException("two handlers for " + call.path());
      }
      return this;
    }
  }
}
