package io.tenure.kv.store;

import static net.bytebuddy.matcher.ElementMatchers.isMethod;

import java.io.IOException;
import java.util.Set;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.pool.TypePool;

/**
 * Lets a test stop a lock-free reader at an exact step, run the writer there, and resume the reader, all on one thread.
 * A step is a call of any method of {@link Bucket} or {@link Slabs}.
 */
final class Interleaving {
    private static int stepsLeft;
    private static Runnable pending;

    private Interleaving() {}

    /**
     * Runs a scenario on a copy of this package in which the steps are counted. Only such a scenario may call
     * {@link #run}.
     */
    static void instrumented(Class<? extends Runnable> scenario) throws ReflectiveOperationException {
        var constructor =
                new InstrumentingLoader().loadClass(scenario.getName()).getDeclaredConstructor();
        constructor.setAccessible(true);
        ((Runnable) constructor.newInstance()).run();
    }

    /** Runs the reader, and the writer after so many of its steps. Returns false if the reader ended before that. */
    static boolean run(Runnable reader, int steps, Runnable writer) {
        stepsLeft = steps;
        pending = writer;
        reader.run();
        boolean hasWritten = pending == null;
        pending = null;
        return hasWritten;
    }

    static void onStep() {
        if (pending != null && stepsLeft-- == 0) {
            Runnable writer = pending;
            pending = null;
            writer.run();
        }
    }

    /** The code that is inserted at the start of each method. */
    static final class Step {
        private Step() {}

        @Advice.OnMethodEnter
        static void enter() {
            onStep();
        }
    }

    private static final class InstrumentingLoader extends ClassLoader {
        private static final Set<String> INSTRUMENTED = Set.of(Bucket.class.getName(), Slabs.class.getName());

        private final ClassFileLocator originals = ClassFileLocator.ForClassLoader.of(getParent());

        InstrumentingLoader() {
            super(Interleaving.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(Interleaving.class.getPackageName() + ".")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            try {
                byte[] bytes = INSTRUMENTED.contains(name)
                        ? withSteps(name)
                        : originals.locate(name).resolve();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }

        private byte[] withSteps(String name) {
            return new ByteBuddy()
                    .decorate(TypePool.Default.of(originals).describe(name).resolve(), originals)
                    .visit(Advice.to(Step.class).on(isMethod()))
                    .make()
                    .getBytes();
        }
    }
}
