package io.tenure.generated;

import io.tenure.api.etcd.call.EtcdMethod;
import io.tenure.api.http.route.Route;
import io.tenure.api.redis.command.Commands;
import io.tenure.client.PastView;
import io.tenure.client.TenureClient;
import io.tenure.client.Watch;
import io.tenure.client.recipes.CachedView;
import io.tenure.client.recipes.Counter;
import io.tenure.client.recipes.Election;
import io.tenure.client.recipes.FencedLock;
import io.tenure.client.recipes.HeldKey;
import io.tenure.client.recipes.KeepAlive;
import io.tenure.client.recipes.Registry;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Lists all that a user can call from the product's own tables, under the names of {@link Run#succeeded}. */
final class ProductCalls {
    private static final List<Class<?>> SDK = List.of(
            TenureClient.class,
            PastView.class,
            Watch.class,
            CachedView.class,
            Counter.class,
            Election.class,
            FencedLock.class,
            HeldKey.class,
            KeepAlive.class,
            Registry.class);

    private ProductCalls() {}

    /** Returns the names that have had no successful result, and that {@link #exceptions} does not excuse. */
    static List<String> missingFrom(Collection<String> succeeded) throws IOException, ReflectiveOperationException {
        Set<String> exceptions = exceptions();
        return names().stream()
                .filter(name -> !succeeded.contains(name) && exceptions.stream().noneMatch(name::matches))
                .toList();
    }

    /** Returns the regular expressions in {@code exceptions.properties}. */
    static Set<String> exceptions() throws IOException {
        Properties reasons = new Properties();
        try (InputStream file = ProductCalls.class.getResourceAsStream("exceptions.properties")) {
            reasons.load(file);
        }
        return reasons.stringPropertyNames();
    }

    static SortedSet<String> names() throws ReflectiveOperationException {
        SortedSet<String> names = new TreeSet<>(List.of("tenure restart", "tenure restore"));
        Field redis = Commands.class.getDeclaredField("byName");
        redis.setAccessible(true);
        ((Map<?, ?>) redis.get(new Commands()))
                .keySet()
                .forEach(name -> names.add("redis " + name.toString().toUpperCase(Locale.ROOT)));
        Method kv = Class.forName("io.tenure.cli.Commands").getDeclaredMethod("names");
        kv.setAccessible(true);
        ((List<?>) kv.invoke(null)).forEach(name -> names.add("kv " + name));
        Stream.of(Route.values()).forEach(route -> names.add("http " + route));
        Stream.of(EtcdMethod.values())
                .flatMap(method -> method.grpcName().stream())
                .map(name -> name.substring(name.lastIndexOf('.') + 1))
                .forEach(name -> names.addAll(List.of("etcd " + name, "json " + name)));
        for (Class<?> type : SDK) {
            String prefix = type == TenureClient.class ? "sdk " : "sdk " + type.getSimpleName() + ".";
            Stream.of(type.getDeclaredMethods())
                    .filter(method -> Modifier.isPublic(method.getModifiers()) && !method.isSynthetic())
                    .forEach(method -> names.add(prefix + method.getName()));
        }
        return names;
    }
}
