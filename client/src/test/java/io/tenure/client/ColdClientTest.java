package io.tenure.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.protocol.proto.StepReply;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The SDK must not load protobuf's descriptors, whose 200 classes delay the first thread that needs them. */
final class ColdClientTest {
    @Test
    void valuesAreHashedComparedAndShownWithoutLoadingProtobufDescriptors() throws Exception {
        FreshLoader loader = new FreshLoader();
        ((Runnable) loader.loadClass(UseOfValues.class.getName())
                        .getConstructor()
                        .newInstance())
                .run();

        assertThat(loader.loaded).contains(StepReply.class.getName());
        assertThat(loader.loaded.stream().filter(name -> name.startsWith("com.google.protobuf.DescriptorProtos")))
                .isEmpty();
    }

    /** This class is public because the test instantiates it through another class loader. */
    public static final class UseOfValues implements Runnable {
        @Override
        public void run() {
            assertThat(values()).hasSameHashCodeAs(values()).isEqualTo(values()).hasToString(values().toString());
        }

        private static List<Object> values() {
            return List.of(
                    Condition.hasValue("key", "old"),
                    KeyRange.prefix("k"),
                    Step.set("key", "new"),
                    Transaction.when(Condition.absent("key")).then(Step.delete("other")),
                    new StepResult(StepReply.newBuilder().setChanged(true).build(), 0));
        }
    }

    /** Loads fresh copies of the Tenure and protobuf classes, regardless of what other tests have loaded. */
    private static final class FreshLoader extends ClassLoader {
        private final List<String> loaded = new ArrayList<>();

        private FreshLoader() {
            super(ColdClientTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("io.tenure.") && !name.startsWith("com.google.protobuf.")) {
                return super.loadClass(name, resolve);
            }
            Class<?> known = findLoadedClass(name);
            return known != null ? known : findClass(name);
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (file == null) {
                    throw new ClassNotFoundException(name);
                }
                byte[] bytes = file.readAllBytes();
                loaded.add(name);
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
