# Splits a simulation across the pods of an indexed Kubernetes Job. Each pod writes a part file to a shared volume.
#
#   kubectl create configmap model --from-file=shop.nines
#   kubectl apply -f kubernetes.yaml
#   kubectl wait --for=condition=complete --timeout=1h job/nines
#
# Then run this in a pod that mounts the volume:
#
#   nines merge *.part
#
# A pod that is restarted runs its shard again. It never leaves an incomplete part file.
apiVersion: batch/v1
kind: Job
metadata:
  name: nines
spec:
  completionMode: Indexed # sets JOB_COMPLETION_INDEX
  completions: 10
  parallelism: 10
  template:
    spec:
      restartPolicy: OnFailure
      containers:
        - name: nines
          image: nines
          workingDir: /parts
          command: [nines, simulate, /model/shop.nines, --runs, "10000000", --shard, auto]
          env:
            - { name: JOB_COMPLETIONS, value: "10" } # must equal completions above
          resources:
            requests: { cpu: "2" }
          volumeMounts:
            - { name: model, mountPath: /model }
            - { name: parts, mountPath: /parts }
      volumes:
        - name: model
          configMap: { name: model }
        - name: parts
          persistentVolumeClaim: { claimName: parts }
